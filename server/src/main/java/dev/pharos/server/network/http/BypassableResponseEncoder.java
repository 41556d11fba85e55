package dev.pharos.server.network.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpResponseEncoder;

/** A response encoder that passes plain buffers on, because complete responses are encoded already. */
final class BypassableResponseEncoder extends HttpResponseEncoder {

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) throws Exception {
        if (message instanceof ByteBuf) {
            ChannelFuture unused = ctx.write(message, promise);
        } else {
            super.write(ctx, message, promise);
        }
    }
}
