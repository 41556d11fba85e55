package dev.pharos.client.lease;

import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.internal.Namespace;
import dev.pharos.wire.Internal;
import java.time.Duration;

/**
 * Gives other Pharos packages access to the internals of this package.
 *
 * @hidden
 */
@Internal
public final class InternalLeases {
    private InternalLeases() {}

    public static AsyncLeases newAsyncLeases(
            LeaseRpc rpc, Namespace namespace, Duration timeout, CallbackDispatcher dispatcher) {
        return new AsyncLeases(rpc, namespace, timeout, dispatcher);
    }

    public static void reportLoss(KeepAliveLease lease, LeaseLossReason reason) {
        lease.reportLoss(reason);
    }

    public static Leases newLeases(AsyncLeases async) {
        return new Leases(async);
    }
}
