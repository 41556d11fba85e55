package dev.pharos.server.network;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Combines the many small buffers of HTTP/2 frames into one until the next flush. The kernel and Netty's queue handle
 * one buffer of a few kilobytes much faster than hundreds of tiny ones. Owned by the event loop of the connection.
 */
final class WriteConsolidationHandler extends ChannelOutboundHandlerAdapter {
    private static final int SMALL_BYTES = 1024;
    private static final int BUFFER_BYTES = 16 * 1024;

    private @Nullable ByteBuf buffer;
    private List<ChannelPromise> promises = new ArrayList<>();

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (!(message instanceof ByteBuf small) || small.readableBytes() > SMALL_BYTES) {
            writeBuffer(ctx);
            ChannelFuture unused = ctx.write(message, promise);
            return;
        }
        ByteBuf target = buffer;
        if (target != null && target.writableBytes() < small.readableBytes()) {
            writeBuffer(ctx);
            target = null;
        }
        if (target == null) {
            target = ctx.alloc().directBuffer(BUFFER_BYTES, BUFFER_BYTES);
            buffer = target;
        }
        target.writeBytes(small);
        small.release();
        if (!promise.isVoid()) {
            promises.add(promise);
        }
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        writeBuffer(ctx);
        ctx.flush();
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        writeBuffer(ctx);
        ChannelFuture unused = ctx.close(promise);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        writeBuffer(ctx);
    }

    private void writeBuffer(ChannelHandlerContext ctx) {
        ByteBuf combined = buffer;
        if (combined == null) {
            return;
        }
        buffer = null;
        List<ChannelPromise> pending = promises;
        promises = new ArrayList<>(pending.size());
        ctx.write(combined).addListener(written -> {
            if (written.isSuccess()) {
                pending.forEach(ChannelPromise::trySuccess);
            } else {
                pending.forEach(promise -> promise.tryFailure(written.cause()));
            }
        });
    }
}
