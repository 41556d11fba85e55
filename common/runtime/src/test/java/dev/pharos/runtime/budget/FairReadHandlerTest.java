package dev.pharos.runtime.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class FairReadHandlerTest {
    private static final long NANOS_PER_BYTE = 500;
    private static final int MIB = 1 << 20;

    private final ByteBuf received = Unpooled.buffer();
    private long nanos;
    private long nanosPerByte = NANOS_PER_BYTE;
    private int readsCompleted;
    private int responseBytes;
    private int unexpectedReads;
    private final EmbeddedChannel channel =
            new EmbeddedChannel(new ReadCounter(), new FairReadHandler(new SlowHandler(), () -> nanos));

    /** Represents the socket, and counts reads during a pause. */
    private final class ReadCounter extends ChannelOutboundHandlerAdapter {
        @Override
        public void read(ChannelHandlerContext ctx) {
            if (!ctx.channel().config().isAutoRead()) {
                unexpectedReads++;
            }
            ctx.read();
        }
    }

    /** A handler that takes time for every byte, may respond, and requests more data as Netty's HTTP/2 handler does. */
    private final class SlowHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            nanos += bytes.readableBytes() * nanosPerByte;
            received.writeBytes(bytes);
            bytes.release();
            if (responseBytes > 0) {
                ChannelFuture unused = ctx.write(Unpooled.wrappedBuffer(new byte[responseBytes]));
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            readsCompleted++;
            if (!ctx.channel().config().isAutoRead()) {
                ctx.read();
            }
        }
    }

    @Test
    void slow_data_is_passed_on_in_turns_without_reading_more() {
        byte[] sent = new byte[MIB];
        new SplittableRandom(1).nextBytes(sent);
        ByteBuf buffer = Unpooled.wrappedBuffer(sent);
        long longest = 0;
        long before = nanos;
        channel.writeInbound(buffer);
        int turns = 1;
        while (received.readableBytes() < sent.length) {
            assertThat(channel.config().isAutoRead()).isFalse();
            longest = Math.max(longest, nanos - before);
            before = nanos;
            runNextTurn();
            turns++;
        }
        runNextTurn();
        assertThat(longest).isLessThan(5 * FairReadHandler.TURN_NANOS);
        assertThat(turns).isLessThan((int) (2L * sent.length * NANOS_PER_BYTE / FairReadHandler.TURN_NANOS));
        assertThat(readsCompleted).isGreaterThanOrEqualTo(turns);
        assertThat(received).isEqualTo(Unpooled.wrappedBuffer(sent));
        assertThat(channel.config().isAutoRead()).isTrue();
        assertThat(buffer.refCnt()).isZero();
        assertThat(unexpectedReads).isZero();
    }

    @Test
    void a_connection_is_not_read_while_its_client_does_not_read_responses() {
        nanosPerByte = 0;
        responseBytes = 100_000;
        ChannelFuture unused = channel.writeOneInbound(Unpooled.wrappedBuffer(new byte[MIB]));
        channel.pipeline().fireChannelReadComplete();
        for (int i = 0; i < 10; i++) {
            runNextTurn();
        }
        int unread = received.readableBytes();
        assertThat(unread).isLessThan(MIB);
        assertThat(channel.config().isAutoRead()).isFalse();
        assertThat(unexpectedReads).isZero();

        while (received.readableBytes() < MIB) {
            channel.flushOutbound();
            runNextTurn();
        }
        channel.flushOutbound();
        runNextTurn();
        runNextTurn();
        assertThat(channel.config().isAutoRead()).isTrue();
        channel.releaseOutbound();
    }

    private void runNextTurn() {
        channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
    }

    @Test
    void fast_data_is_passed_on_immediately() {
        nanosPerByte = 0;
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[MIB]), Unpooled.wrappedBuffer(new byte[MIB]));
        assertThat(received.readableBytes()).isEqualTo(2 * MIB);
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    @Test
    void a_connection_that_closes_during_a_pause_releases_its_buffers() {
        ByteBuf buffer = Unpooled.wrappedBuffer(new byte[MIB]);
        channel.writeInbound(buffer);
        assertThat(buffer.refCnt()).isPositive();
        channel.finishAndReleaseAll();
        runNextTurn();
        assertThat(buffer.refCnt()).isZero();
    }
}
