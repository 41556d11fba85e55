package dev.pharos.server.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.network.ProtocolSniffer.WriteConsolidationHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WriteConsolidationHandlerTest {
    private final EmbeddedChannel channel = new EmbeddedChannel(new WriteConsolidationHandler());

    @Test
    void small_buffers_are_written_as_one_at_the_flush() {
        ChannelFuture first = channel.write(bytes(1, 10));
        ChannelFuture second = channel.write(bytes(2, 20));
        assertThat(channel.<Object>readOutbound()).isNull();
        assertThat(first.isDone()).isFalse();
        channel.flush();
        ByteBuf whole = channel.readOutbound();
        assertThat(whole.readableBytes()).isEqualTo(30);
        assertThat(channel.<Object>readOutbound()).isNull();
        assertThat(first.isSuccess() && second.isSuccess()).isTrue();
        whole.release();
    }

    @Test
    void the_order_of_buffers_is_kept() {
        SplittableRandom random = new SplittableRandom(7);
        List<Byte> sent = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            byte[] piece = new byte[random.nextInt(random.nextInt(20) == 0 ? 40_000 : 300)];
            random.nextBytes(piece);
            for (byte each : piece) {
                sent.add(each);
            }
            ChannelFuture unused = channel.write(Unpooled.wrappedBuffer(piece));
            if (random.nextInt(10) == 0) {
                channel.flush();
            }
        }
        channel.flush();
        assertThat(received()).isEqualTo(sent);
    }

    @Test
    void unflushed_writes_fail_when_the_connection_closes() {
        ByteBuf waiting = bytes(3, 5);
        ChannelFuture written = channel.write(waiting);
        ChannelFuture closed = channel.close();
        assertThat(received()).isEmpty();
        assertThat(closed.isSuccess() && written.isDone() && !written.isSuccess())
                .isTrue();
        assertThat(waiting.refCnt()).isZero();
    }

    @Test
    void writes_to_a_closed_connection_fail_and_release_their_buffers() {
        ChannelFuture closed = channel.close();
        ByteBuf late = bytes(4, 5);
        ChannelFuture written = channel.write(late);
        channel.flush();
        assertThat(closed.isSuccess() && written.isDone() && !written.isSuccess())
                .isTrue();
        assertThat(late.refCnt()).isZero();
    }

    private List<Byte> received() {
        List<Byte> received = new ArrayList<>();
        for (ByteBuf piece = channel.readOutbound(); piece != null; piece = channel.readOutbound()) {
            while (piece.isReadable()) {
                received.add(piece.readByte());
            }
            piece.release();
        }
        return received;
    }

    private static ByteBuf bytes(int value, int count) {
        ByteBuf buffer = Unpooled.buffer(count);
        for (int i = 0; i < count; i++) {
            buffer.writeByte(value);
        }
        return buffer;
    }

    @Test
    void a_short_write_behind_unsent_data_does_not_keep_a_large_buffer() {
        EmbeddedChannel slow = new EmbeddedChannel(new ProtocolSniffer.WriteConsolidationHandler());
        slow.writeOutbound(Unpooled.wrappedBuffer(new byte[2_000]), Unpooled.wrappedBuffer(new byte[] {1, 2, 3}));
        slow.<ByteBuf>readOutbound().release();

        ByteBuf queued = slow.readOutbound();
        assertThat(queued.capacity()).isEqualTo(3);
        assertThat(queued.readMedium()).isEqualTo(0x010203);
        queued.release();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void nothing_is_lost_or_leaked_when_direct_memory_runs_out(int failingWrite) {
        FailingAllocator allocator = new FailingAllocator();
        channel.config().setAllocator(allocator);
        List<ByteBuf> pieces = List.of(bytes(1, 2_000), bytes(2, 3), bytes(3, 2_000), bytes(4, 3));
        List<ChannelFuture> writes = new ArrayList<>();
        for (ByteBuf piece : pieces) {
            if (writes.size() == failingWrite) {
                allocator.failAbove(0);
            }
            writes.add(channel.write(piece));
        }
        channel.flush();

        assertThat(received()).hasSize(4_006).isSorted();
        assertThat(writes.stream().allMatch(ChannelFuture::isSuccess)).isTrue();
        assertThat(pieces).allMatch(piece -> piece.refCnt() == 0);
        assertThat(allocator.isAllReleased()).isTrue();
    }
}
