package dev.pharos.server.cluster.peer.connection;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Consumer;

/** Reads one short response and closes the connection. Owned by its event loop. */
class PeerResponseReader extends SimpleChannelInboundHandler<HttpObject> {
    private static final int MAX_TEXT_BYTES = 64 * 1024;

    private final Consumer<PeerResponse> callback;
    private final StringBuilder text = new StringBuilder();
    private String closeReason = "the connection was closed before a response arrived";
    private long startNanos;
    private int status;
    private boolean completed;

    /**
     * Creates the reader.
     *
     * @param callback called once, on the event loop
     */
    PeerResponseReader(Consumer<PeerResponse> callback) {
        this.callback = callback;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        startNanos = System.nanoTime();
        connected(ctx);
    }

    void connected(ChannelHandlerContext ctx) {}

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpObject part) {
        if (part.decoderResult().isFailure()) {
            exceptionCaught(ctx, part.decoderResult().cause());
            return;
        }
        if (part instanceof HttpResponse response) {
            status = response.status().code();
        }
        if (part instanceof HttpContent content && status != HttpResponseStatus.CONTINUE.code()) {
            append(content.content());
        }
        if (part instanceof LastHttpContent && status != HttpResponseStatus.CONTINUE.code()) {
            complete(new PeerResponse(status, text.toString(), Duration.ofNanos(System.nanoTime() - startNanos)));
            detach(ctx.close());
        }
    }

    private void append(ByteBuf bytes) {
        int left = MAX_TEXT_BYTES - text.length();
        text.append(bytes.toString(bytes.readerIndex(), Math.min(left, bytes.readableBytes()), StandardCharsets.UTF_8));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        closeReason = PeerResponse.reasonOf(cause);
        detach(ctx.close());
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        complete(PeerResponse.failed(closeReason));
    }

    private void complete(PeerResponse response) {
        if (!completed) {
            completed = true;
            callback.accept(response);
        }
    }
}
