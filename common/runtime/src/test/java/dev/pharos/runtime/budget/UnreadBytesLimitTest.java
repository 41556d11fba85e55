package dev.pharos.runtime.budget;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.Tenant;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

final class UnreadBytesLimitTest {
    private final FairBudget memory = new FairBudget(4 << 20);

    private final class Client extends EmbeddedChannel {
        private boolean isReading;

        Client(int unreadBytes) {
            UnreadBytesLimit.install(this, memory, () -> Tenant.of(remoteAddress()));
            writeOutbound(Unpooled.wrappedBuffer(new byte[unreadBytes]));
        }

        @Override
        protected void doWrite(ChannelOutboundBuffer unsent) throws Exception {
            if (isReading) {
                super.doWrite(unsent);
            }
        }
    }

    @Test
    void what_flow_control_queues_is_not_charged() {
        assertThat(new Client(90_000).isWritable()).isFalse();
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void the_largest_connection_is_closed_and_reading_releases_the_charge() {
        Client large = new Client(1_000_000);
        Client small = new Client(400_000);
        large.runPendingTasks();
        assertThat(large.isOpen()).isFalse();
        assertThat(small.isOpen()).isTrue();
        assertThat(memory.usedBytes()).isPositive();

        small.isReading = true;
        // Like a socket that has room again, this bypasses the pipeline.
        small.unsafe().flush();
        small.runPendingTasks();
        assertThat(memory.usedBytes()).isZero();
    }
}
