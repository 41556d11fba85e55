package dev.pharos.runtime.budget;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.Tenant;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnreadBytesLimitTest {
    private final FairBudget memory = new FairBudget(4 << 20);
    private final List<Long> evicted = new ArrayList<>();

    private final class Client extends EmbeddedChannel {
        private boolean isReading;
        private Tenant tenant;

        Client(String address, int unreadBytes) {
            tenant = new Tenant(Tenant.Kind.UNIDENTIFIED, address);
            UnreadBytesLimit.install(this, memory, () -> tenant, evicted::add);
            queue(unreadBytes);
        }

        void queue(int bytes) {
            detach(writeAndFlush(Unpooled.wrappedBuffer(new byte[bytes])));
        }

        @Override
        protected void doWrite(ChannelOutboundBuffer unsent) throws Exception {
            if (isReading) {
                super.doWrite(unsent);
            }
        }
    }

    @Test
    void a_small_backlog_is_not_charged() {
        assertThat(new Client("a", 90_000).isWritable()).isFalse();
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void the_largest_connection_is_closed_and_reading_releases_the_charge() {
        Client large = new Client("a", 1_000_000);
        Client small = new Client("a", 400_000);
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

    @Test
    void strangers_with_many_addresses_cannot_evict_a_client_that_has_logged_in() {
        Client user = new Client("a", 400_000);
        user.tenant = new Tenant(Tenant.Kind.USER, "orders");
        user.queue(1);

        for (int address = 0; address < 20; address++) {
            new Client("stranger" + address, 200_000).runPendingTasks();
        }

        user.runPendingTasks();
        assertThat(user.isOpen()).isTrue();
        assertThat(evicted).isNotEmpty();
    }
}
