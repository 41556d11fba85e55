package dev.pharos.server.cluster.peer.connection;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.server.network.limits.ReceiveAccount;
import dev.pharos.wire.internal.ExponentialBackoff;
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
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.timeout.ReadTimeoutException;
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
 * process has probably exited, and Raft is notified once. A stopping member may still respond to the first attempts.
 */
final class PeerStreamReader {
    /** The pause between attempts to open the stream. */
    private static final Duration REDIAL_PAUSE = Duration.ofMillis(100);

    private final PeerConnectionContext context;
    private final long member;
    private final StreamType type;
    private final PeerConnections peer;
    private final EventLoop loop;
    /** A TLS handshake costs both members processor time, and a rejection lasts until an operator replaces files. */
    private final ExponentialBackoff rejections = new ExponentialBackoff(REDIAL_PAUSE, Duration.ofSeconds(5));

    private boolean isRejected;
    private @Nullable Channel channel;
    private boolean closed;

    /** Whether the stream has been open since the member was last reported as gone. */
    private boolean wasOpen;

    private long probedAt = System.nanoTime() - TimeUnit.HOURS.toNanos(1);

    PeerStreamReader(PeerConnectionContext context, PeerConnections peer, StreamType type) {
        this.context = context;
        this.member = peer.member();
        this.type = type;
        this.peer = peer;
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
        PeerUrl url = peer.currentUrl().orElse(null);
        if (url == null) {
            reportFailed("the member has no usable peer URL");
            return;
        }
        PeerStreamConnection incoming = new PeerStreamConnection(url);
        context.dialer()
                .connect(url, loop, context.options().readTimeout(), incoming)
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        setRejected(false);
                        connectFailed(url, PeerResponse.reasonOf(connected.cause()));
                    }
                });
    }

    private void setRejected(boolean rejected) {
        isRejected = rejected;
        peer.setHandshakeRejected(rejected);
        if (!rejected) {
            rejections.reset();
        }
    }

    private void connectFailed(PeerUrl url, String reason) {
        if (wasOpen && !closed) {
            wasOpen = false;
            context.inbox().gone(member);
        }
        peer.markUrlFailed(url);
        reportFailed(reason);
    }

    private void reportLost(String reason) {
        context.listener().streamLost(member, type, reason);
        // A stream that is closed as soon as it is open must not cause a busy loop.
        long now = System.nanoTime();
        boolean isProbing = now - probedAt > REDIAL_PAUSE.toNanos();
        probedAt = now;
        reconnect(isProbing ? Duration.ZERO : REDIAL_PAUSE);
    }

    private void reportFailed(String reason) {
        peer.markFailed("cannot open the " + type.pathName() + " stream: " + reason);
        reconnect(isRejected ? rejections.nextDelay() : REDIAL_PAUSE);
    }

    private void reconnect(Duration pause) {
        channel = null;
        if (!closed && !loop.isShuttingDown()) {
            detach(loop.schedule(this::connect, pause.toNanos(), TimeUnit.NANOSECONDS));
        }
    }

    /** One connection of a {@link PeerStreamReader}. Owned by its event loop. */
    private final class PeerStreamConnection extends SimpleChannelInboundHandler<HttpObject> {
        private static final int MAX_REJECTION_CHARS = 4096;

        private final PeerUrl url;
        private final FrameDecoder decoder;
        private final StringBuilder rejectionText = new StringBuilder();
        private @Nullable String error;
        private @Nullable ReceiveAccount memory;
        private int status;

        /** The handshake has failed, or has succeeded and the member then closed the connection. */
        private boolean mayBeRejected;

        PeerStreamConnection(PeerUrl url) {
            this.url = url;
            int maxBytes = context.options().limits().maxMessageBytes();
            this.decoder = type.newDecoder(member, context.self().id(), maxBytes, this::deliver);
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            channel = ctx.channel();
            if (closed) {
                detach(ctx.close());
                return;
            }
            Runnable onOverflow = () ->
                    exceptionCaught(ctx, new MalformedRecordException("incomplete messages exceed the memory limit"));
            memory = context.options().limits().budget().open(ctx.channel(), onOverflow);
            LocalMember self = context.self();
            FullHttpRequest request =
                    new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, type.path(self.id()));
            request.headers().set(HttpHeaderNames.HOST, url.authority());
            self.addHeaders(request.headers());
            request.headers().set(LocalMember.TO, Long.toHexString(member));
            detach(ctx.writeAndFlush(request));
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            mayBeRejected |= event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess();
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, HttpObject part) {
            if (part.decoderResult().isFailure()) {
                exceptionCaught(ctx, part.decoderResult().cause());
                return;
            }
            if (part instanceof HttpResponse response) {
                status = response.status().code();
                setRejected(false);
                if (status == 200) {
                    wasOpen = true;
                    peer.markActive();
                    context.listener().streamOpened(member, type);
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
                context.listener().received(member, bytes.readableBytes());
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
                throw new MalformedRecordException("received a snapshot message without a body");
            }
            context.inbox().receive(message);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            error = PeerResponse.reasonOf(cause);
            if (cause instanceof MalformedRecordException) {
                context.listener().receiveFailed(Long.toHexString(member), error);
            } else if (status == 0 && cause.getCause() instanceof SSLException rejection) {
                mayBeRejected = true;
                context.listener().handshakeFailed(member, url, PeerResponse.reasonOf(rejection));
            } else if (cause instanceof ReadTimeoutException) {
                mayBeRejected = false;
            }
            detach(ctx.close());
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            if (memory != null) {
                memory.setHeldBytes(0);
            }
            if (status == 0) {
                setRejected(mayBeRejected);
                connectFailed(url, error == null ? "the connection was closed before a response arrived" : error);
            } else if (status != 200) {
                String text = rejectionText.toString().strip();
                peer.markUrlFailed(url);
                context.listener().rejected(member, status, text);
                reportFailed("HTTP status " + status + " " + text);
            } else if (error == null) {
                // For example, because the peer has accepted a newer stream.
                reportLost("the peer closed the stream");
            } else {
                peer.markFailed("cannot read the " + type.pathName() + " stream: " + error);
                reportLost(error);
            }
        }
    }
}
