package dev.pharos.server.listen;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.util.concurrent.FastThreadLocal;
import org.jspecify.annotations.Nullable;

/** The HTTP/2 stream of a gRPC call. Owned by the event loop of the connection. */
record Http2Call(GrpcHttp2ConnectionHandler connection, ChannelHandlerContext ctx, int streamId) {
    /** gRPC starts the call on the thread that passes it the headers. */
    private static final FastThreadLocal<@Nullable Http2Call> CURRENT = new FastThreadLocal<>();

    /** An action that may start a call. */
    interface StartAction {
        void run() throws Http2Exception;
    }

    void runAsCurrent(StartAction action) throws Http2Exception {
        CURRENT.set(this);
        try {
            action.run();
        } finally {
            CURRENT.set(null);
        }
    }

    /** The call that is being started on this thread; null if it doesn't come over a network. */
    static @Nullable Http2Call current() {
        return CURRENT.get();
    }

    EventLoop loop() {
        return ctx.channel().eventLoop();
    }

    /**
     * Sends data after what gRPC has sent on the stream. The future completes when the data is written to the
     * connection.
     */
    ChannelFuture write(ByteBuf bytes) {
        ChannelFuture written = connection.encoder().writeData(ctx, streamId, bytes, 0, false, ctx.newPromise());
        connection.flush(ctx);
        return written;
    }

    /** Resets the stream, which ends the call for the client and the server. */
    void fail(Http2Error code, String reason) {
        connection.onError(ctx, true, Http2Exception.streamError(streamId, code, reason));
    }

    /** Reports an invalid request, so that a connection that repeats long ones is slowed down. */
    void onInvalidRequest(long bytes) {
        FairReadHandler reader = ctx.pipeline().get(FairReadHandler.class);
        if (reader != null) {
            reader.onInvalidRequest(bytes);
        }
    }
}
