package dev.pharos.client.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.races.Race;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("nightly")
class KeepAliveLeaseRaceTest {
    private static final long TTL_SECONDS = 10;
    private static final long NOW = TimeUnit.SECONDS.toNanos(TTL_SECONDS);

    @Test
    void a_late_renewal_does_not_revive_a_lease_that_was_seen_as_lost() {
        Race.explore(500, () -> {
            KeepAliveLease lease = leaseRenewedAt(0);
            AtomicReference<LeaseState> seen = new AtomicReference<>();

            return new Race(
                    () -> lease.extend(LeaseValidity.ofSeconds(NOW, TTL_SECONDS)),
                    () -> seen.set(lease.state()),
                    () -> assertEquals(seen.get(), lease.state()));
        });
    }

    @Test
    void a_listener_that_is_added_while_the_lease_is_lost_learns_of_the_loss() {
        Race.explore(500, () -> {
            KeepAliveLease lease = leaseRenewedAt(NOW);
            AtomicReference<LeaseState> notified = new AtomicReference<>();

            return new Race(
                    () -> lease.addListener(notified::set),
                    () -> InternalLeases.reportLoss(lease, LeaseLossReason.EXPIRED_OR_REVOKED),
                    () -> assertEquals(LeaseState.LOST, notified.get()));
        });
    }

    private static KeepAliveLease leaseRenewedAt(long nanos) {
        CallbackDispatcher dispatcher = new CallbackDispatcher(Runnable::run);
        LeaseRenewalService service =
                new LeaseRenewalService(new DirectScheduler(), null, null, dispatcher, ClientMetrics.NONE);
        return new KeepAliveLease(1, LeaseValidity.ofSeconds(nanos, TTL_SECONDS), service, dispatcher);
    }

    /** Runs tasks on the calling thread, with a clock that stands still. */
    private static final class DirectScheduler implements SerialScheduler {
        @Override
        public long now() {
            return NOW;
        }

        @Override
        public boolean execute(Runnable task) {
            task.run();
            return true;
        }

        @Override
        public Future<?> schedule(long when, Runnable task) {
            throw new UnsupportedOperationException();
        }
    }
}
