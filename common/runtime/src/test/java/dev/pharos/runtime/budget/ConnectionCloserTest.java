package dev.pharos.runtime.budget;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

final class ConnectionCloserTest {
    /** Like Netty's TLS handler, this one sends its queue when it is closed. */
    private static final class QueueingHandler extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            throw new OutOfMemoryError("planted");
        }

        @Override
        public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
            detach(ctx.writeAndFlush("after the gap"));
            detach(ctx.close(promise));
        }
    }

    @Test
    void no_handler_can_send_anything_after_a_failed_write() {
        EmbeddedChannel channel = new EmbeddedChannel(new QueueingHandler());
        channel.pipeline().addLast(ConnectionCloser.closingOnFailure(new ChannelOutboundHandlerAdapter()));

        detach(channel.writeAndFlush("lost"));

        assertThat(channel.isOpen()).isFalse();
        assertThat(channel.outboundMessages()).isEmpty();
    }
}
