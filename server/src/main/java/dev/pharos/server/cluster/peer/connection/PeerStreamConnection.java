package dev.pharos.server.cluster.peer.connection;

import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.server.network.limits.ReceiveAccount;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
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
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** One connection of a {@link PeerStreamReader}. Owned by its event loop. */
// A failed write closes the channel, which channelInactive reports.
@SuppressWarnings("FutureReturnValueIgnored")
final class PeerStreamConnection extends SimpleChannelInboundHandler<HttpObject> {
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
            ctx.close();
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
        ctx.writeAndFlush(request);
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
            ctx.close();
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
        ctx.close();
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
