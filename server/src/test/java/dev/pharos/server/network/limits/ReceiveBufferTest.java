package dev.pharos.server.network.limits;

import static dev.pharos.server.network.limits.ReceiveBuffer.SEGMENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReceiveBufferTest {
    private final ReceiveBuffer buffer = new ReceiveBuffer();
    private final Random random = new Random(1);

    @ParameterizedTest
    @ValueSource(ints = {0, 1, SEGMENT_BYTES - 1, SEGMENT_BYTES, SEGMENT_BYTES + 1, 2 * SEGMENT_BYTES, 3_000_000})
    void a_message_may_arrive_in_any_pieces_and_needs_at_most_one_spare_segment(int length) {
        for (int piece : new int[] {7, 65_536, 100_000, Integer.MAX_VALUE}) {
            byte[] first = append(length, piece);
            assertThat(buffer.heldBytes()).isBetween(length, Math.min(2 * length, length + SEGMENT_BYTES));
            assertThat(Arrays.copyOf(buffer.array(), buffer.size())).isEqualTo(first);

            buffer.reset();
            assertThat(buffer.heldBytes()).isLessThanOrEqualTo(SEGMENT_BYTES);
            byte[] second = append(length / 2, piece);
            byte[] taken = buffer.take();
            assertThat(buffer.heldBytes()).isZero();

            byte[] third = append(length, piece);
            assertThat(buffer.take()).isEqualTo(third);
            assertThat(taken).isEqualTo(second);
        }
    }

    private byte[] append(int length, int piece) {
        byte[] message = new byte[length];
        random.nextBytes(message);
        ByteBuf input = Unpooled.wrappedBuffer(message);
        while (input.isReadable()) {
            buffer.append(input, Math.min(piece, input.readableBytes()));
        }
        return message;
    }
}
