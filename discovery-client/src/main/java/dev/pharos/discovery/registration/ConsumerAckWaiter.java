package dev.pharos.discovery.registration;

import dev.pharos.client.Client;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.discovery.internal.ConsumerAck;
import dev.pharos.wire.value.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Watches the acknowledgements of a service's consumers until all have processed a revision. Called by one thread at a
 * time.
 */
// The ignored futures are the last stages of their chains.
@SuppressWarnings("FutureReturnValueIgnored")
final class ConsumerAckWaiter implements WatchListener {
    private final long revision;
    private final boolean isNoneEnough;
    private final Map<Bytes, Long> acknowledged = new HashMap<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    private ConsumerAckWaiter(long revision, boolean isNoneEnough) {
        this.revision = revision;
        this.isNoneEnough = isNoneEnough;
    }

    /**
     * Completes when all consumers have acknowledged the revision. Cancel the future to stop watching.
     *
     * @param isNoneEnough whether it completes if there are no consumers
     */
    static CompletableFuture<Void> whenAcked(long revision, Client client, String prefix, boolean isNoneEnough) {
        ConsumerAckWaiter waiter = new ConsumerAckWaiter(revision, isNoneEnough);
        Watcher watcher = client.watchAsync(WatchOptions.prefix(prefix).withInitialState(), waiter);
        waiter.done.whenComplete((all, failure) -> watcher.close());
        return waiter.done;
    }

    @Override
    public void onEvents(WatchBatch batch) {
        if (batch.origin() == Origin.SNAPSHOT) {
            acknowledged.clear();
        }
        for (WatchEvent event : batch.events()) {
            if (event.isPut()) {
                acknowledged.put(
                        event.key(), ConsumerAck.parse(event.keyValue().value()).revision());
            } else {
                acknowledged.remove(event.key());
            }
        }
        if ((isNoneEnough || !acknowledged.isEmpty())
                && acknowledged.values().stream().allMatch(acked -> acked >= revision)) {
            done.complete(null);
        }
    }
}
