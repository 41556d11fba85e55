package dev.pharos.client.lease;

import dev.pharos.testkit.await.Await;
import java.time.Duration;

/** Waits for the renewals of leases. */
public final class Renewals {
    private Renewals() {}

    /** Waits until a renewal succeeds that was sent after this call, or until the lease is lost. */
    public static void awaitNext(KeepAliveLease lease) {
        Duration before = lease.remaining();
        Await.until(() -> lease.remaining().compareTo(before) > 0 || lease.state() == LeaseState.LOST);
    }
}
