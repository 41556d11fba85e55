package dev.pharos.server.cluster.peer.connection;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.server.cluster.peer.connection.PeerConnections.PeerStatus;
import dev.pharos.server.network.limits.ReceiveAccount;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one stream from another member open. Owned by an event loop.
 *
 * <pre>
 *   connecting --- 200 ---> open --- closed, timeout, error ---+
 *      |                                                       v
 *      +------- rejected, no response -------------------> waiting ---> connecting
 * </pre>
 *
 * <p>After an open stream is lost, the first attempt doesn't wait. If an attempt then gets no response, the member's
 * process has probably ended, and Raft is told so, once. A member that stops may still answer the first attempts.
 */
final class PeerStreamReader {
    private final PeerConnectionContext context;
    private final long member;
    private final StreamType type;
    private final PeerAddressRotation addresses;
    private final PeerStatus status;
    private final EventLoop loop;
    private @Nullable Channel channel;
    private boolean closed;

    /** Whether the stream has been open since the member was last reported as gone. */
    private boolean wasOpen;

    private long probedAt = System.nanoTime() - TimeUnit.HOURS.toNanos(1);

    PeerStreamReader(
            PeerConnectionContext context,
            long member,
            StreamType type,
            PeerAddressRotation addresses,
            PeerStatus status) {
        this.context = context;
        this.member = member;
        this.type = type;
        this.addresses = addresses;
        this.status = status;
        this.loop = context.dialer().nextLoop();
    }

    void start() {
        loop.execute(this::connect);
    }

    void close() {
        loop.execute(() -> {
            closed = true;
            if (channel != null) {
                detach(channel.close());
            }
        });
    }

    private void connect() {
        if (closed) {
            return;
        }
        PeerUrl url = addresses.current().orElse(null);
        if (url == null) {
            reportFailed("the member has no usable peer URL");
            return;
        }
        PeerStreamConnection incoming = new PeerStreamConnection(this, url);
        context.dialer()
                .connect(url, loop, context.options().readTimeout(), incoming)
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        connectFailed(url, PeerResponse.reasonOf(connected.cause()));
                    }
                });
    }

    // Called by the connection.

    PeerConnectionContext context() {
        return context;
    }

    long member() {
        return member;
    }

    StreamType type() {
        return type;
    }

    /** The connection is established; returns whether it is still needed. */
    boolean attach(Channel newChannel) {
        channel = newChannel;
        return !closed;
    }

    void opened() {
        wasOpen = true;

        status.markActive();
        context.listener().streamOpened(member, type);
    }

    void connectFailed(PeerUrl url, String reason) {
        if (wasOpen && !closed) {
            wasOpen = false;
            context.inbox().gone(member);
        }
        addresses.markFailed(url);
        reportFailed(reason);
    }

    void rejected(PeerUrl url, int status, String text) {
        addresses.markFailed(url);
        context.listener().rejected(member, status, text);
        reportFailed("HTTP status " + status + " " + text);
    }

    /** The member has closed the stream, for example because it has accepted a newer one. */
    void closedByPeer() {
        reportLost("the member has closed it");
    }

    void readFailed(String reason) {
        status.markFailed("cannot read the " + type.pathName() + " stream: " + reason);
        reportLost(reason);
    }

    private void reportLost(String reason) {
        context.listener().streamLost(member, type, reason);
        // A stream that is closed as soon as it is open must not cause a busy loop.
        long now = System.nanoTime();
        boolean isProbing = now - probedAt > context.options().redialPause().toNanos();
        probedAt = now;
        reconnect(isProbing ? Duration.ZERO : context.options().redialPause());
    }

    private void reportFailed(String reason) {
        status.markFailed("cannot open the " + type.pathName() + " stream: " + reason);
        reconnect(context.options().redialPause());
    }

    private void reconnect(Duration pause) {
        channel = null;
        if (!closed && !loop.isShuttingDown()) {
            detach(loop.schedule(this::connect, pause.toNanos(), TimeUnit.NANOSECONDS));
        }
    }

    /** One connection of a {@link PeerStreamReader}. Owned by its event loop. */
    private static final class PeerStreamConnection extends SimpleChannelInboundHandler<HttpObject> {
        private static final int MAX_REJECTION_CHARS = 4096;

        private final PeerStreamReader stream;
        private final PeerUrl url;
        private final FrameDecoder decoder;
        private final StringBuilder rejectionText = new StringBuilder();
        private @Nullable String error;
        private @Nullable ReceiveAccount memory;
        private int status;

        PeerStreamConnection(PeerStreamReader stream, PeerUrl url) {
            this.stream = stream;
            this.url = url;
            PeerConnectionContext context = stream.context();
            this.decoder = stream.type()
                    .newDecoder(
                            stream.member(),
                            context.self().id(),
                            context.options().limits().maxMessageBytes(),
                            this::deliver);
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            if (!stream.attach(ctx.channel())) {
                detach(ctx.close());
                return;
            }
            memory = stream.context()
                    .options()
                    .limits()
                    .budget()
                    .open(
                            ctx.channel(),
                            () -> exceptionCaught(ctx, new MalformedRecordException("too many incomplete messages")));
            LocalMember self = stream.context().self();
            FullHttpRequest request = new DefaultFullHttpRequest(
                    HttpVersion.HTTP_1_1, HttpMethod.GET, stream.type().path(self.id()));
            request.headers().set(HttpHeaderNames.HOST, url.authority());
            self.addHeaders(request.headers());
            request.headers().set(LocalMember.TO, Long.toHexString(stream.member()));
            detach(ctx.writeAndFlush(request));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, HttpObject part) {
            if (part.decoderResult().isFailure()) {
                exceptionCaught(ctx, part.decoderResult().cause());
                return;
            }
            if (part instanceof HttpResponse response) {
                status = response.status().code();
                if (status == 200) {
                    stream.opened();
                }
            }
            if (part instanceof HttpContent content) {
                read(content.content());
            }
            if (part instanceof LastHttpContent) {
                detach(ctx.close());
            }
        }

        private void read(ByteBuf bytes) {
            if (status == 200) {
                stream.context().listener().received(stream.member(), bytes.readableBytes());
                decoder.decode(bytes);
                if (memory != null) {
                    memory.setHeldBytes(decoder.heldBytes());
                }
            } else if (rejectionText.length() < MAX_REJECTION_CHARS) {
                rejectionText.append(bytes.toString(StandardCharsets.UTF_8));
            }
        }

        private void deliver(RaftMessage message) {
            if (message instanceof InstallSnapshot) {
                throw new MalformedRecordException("a snapshot message without a body");
            }
            stream.context().inbox().receive(message);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            error = PeerResponse.reasonOf(cause);
            if (cause instanceof MalformedRecordException) {
                stream.context().listener().receiveFailed(Long.toHexString(stream.member()), error);
            } else if (status == 0 && cause.getCause() instanceof SSLException refusal) {
                stream.context().listener().handshakeFailed(stream.member(), url, PeerResponse.reasonOf(refusal));
            }
            detach(ctx.close());
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            if (memory != null) {
                memory.setHeldBytes(0);
            }
            if (status == 0) {
                stream.connectFailed(url, error == null ? "the connection was closed before the response" : error);
            } else if (status != 200) {
                stream.rejected(url, status, rejectionText.toString().strip());
            } else if (error == null) {
                stream.closedByPeer();
            } else {
                stream.readFailed(error);
            }
        }
    }
}
