package dev.pharos.runtime.budget;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.io.IOException;

/** Closes connections that must not continue. */
public final class ConnectionCloser {
    private ConnectionCloser() {}

    /** Closes a connection without involving its handlers, which would wait for the client. Thread-safe. */
    public static void abort(Channel connection) {
        connection.eventLoop().execute(() -> connection.unsafe().close(connection.voidPromise()));
    }

    /**
     * Ignores requests to close a connection that is already closed. Netty makes such a request when a write fails
     * because the client has gone. gRPC would start a graceful shutdown, whose timer keeps the connection in memory for
     * ten seconds, while no budget counts it anymore. Call it when gRPC's place in the pipeline is reserved.
     */
    public static void ignoreCloseWhenClosed(Channel connection) {
        connection.pipeline().addLast(new LateCloseHandler());
    }

    /**
     * Surrounds an encoder with handlers that close the connection when a write fails. Netty does that only for I/O
     * errors. If it cannot allocate direct memory, it drops the data and sends what follows, which leaves a gap in the
     * stream. One handler sees the failures of the encoder. The other sees those of the transport, which the encoder
     * would report only after the remaining parts of the message have been sent.
     */
    public static ChannelHandler[] closingOnFailure(ChannelHandler encoder) {
        return new ChannelHandler[] {new FailedWriteHandler(), encoder, new FailedWriteHandler()};
    }

    private static final class LateCloseHandler extends ChannelOutboundHandlerAdapter {
        @Override
        public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
            if (ctx.channel().isOpen()) {
                detach(ctx.close(promise));
            } else {
                promise.trySuccess();
            }
        }
    }

    private static final class FailedWriteHandler extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            ctx.write(message, promise.unvoid()).addListener(written -> {
                if (!written.isSuccess() && !(written.cause() instanceof IOException)) {
                    // An ordinary close would let the TLS handler send what it has queued after the gap.
                    ctx.channel().unsafe().close(ctx.voidPromise());
                }
            });
        }
    }
}
