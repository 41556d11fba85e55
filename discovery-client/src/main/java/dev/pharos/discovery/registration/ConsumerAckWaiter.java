package dev.pharos.discovery.registration;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.formats.internal.ConsumerAck;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.FailoverPolicy;
import dev.pharos.wire.value.Bytes;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Watches the acknowledgements of a service's consumers until all have processed a revision. Called by one thread at a
 * time.
 */
// The ignored futures are the last stages of their chains.
@SuppressWarnings("FutureReturnValueIgnored")
final class ConsumerAckWaiter implements WatchListener {
    private final long revision;
    private final String prefix;
    private final Supplier<CompletableFuture<Boolean>> mayHaveOthers;
    private final Map<Bytes, Long> acknowledged = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    private ConsumerAckWaiter(long revision, String prefix, Supplier<CompletableFuture<Boolean>> mayHaveOthers) {
        this.revision = revision;
        this.prefix = prefix;
        this.mayHaveOthers = mayHaveOthers;
    }

    /**
     * Completes when all consumers have acknowledged the revision. Cancel the future to stop watching.
     *
     * @param mayHaveOthers is asked if no consumer acknowledges: whether there may be some that only read
     */
    static CompletableFuture<Void> whenAcked(
            long revision, Client client, String prefix, Supplier<CompletableFuture<Boolean>> mayHaveOthers) {
        ConsumerAckWaiter waiter = new ConsumerAckWaiter(revision, prefix, mayHaveOthers);
        Watcher watcher = client.watchAsync(WatchOptions.prefix(prefix).withInitialState(), waiter);
        waiter.done.whenComplete((all, failure) -> watcher.close());
        return waiter.done;
    }

    /** Completes with whether other sites may call the service. Their callers can't acknowledge. Never fails. */
    static CompletableFuture<Boolean> isExported(Client client, String settingsKey) {
        return client.kv()
                .async()
                .get(Get.key(settingsKey))
                .thenApply(found -> found.first()
                        .map(pair -> FailoverPolicy.of(DiscoveryJsonCodec.decodeSettings(pair.value())))
                        .filter(FailoverPolicy::isExported)
                        .isPresent())
                .exceptionally(unknown -> false);
    }

    @Override
    public void onEvents(WatchBatch batch) {
        if (batch.origin() == Origin.SNAPSHOT) {
            acknowledged.clear();
        }
        for (WatchEvent event : batch.events()) {
            if (event.isPut() && !DiscoveryKeys.isFenceKey(prefix, event.key())) {
                acknowledged.put(
                        event.key(),
                        ConsumerAck.parse(event.keyValue().value().toUtf8()).revision());
            } else {
                acknowledged.remove(event.key());
            }
        }
        if (acknowledged.isEmpty()) {
            mayHaveOthers.get().thenAccept(isPossible -> {
                if (!isPossible && acknowledged.isEmpty()) {
                    done.complete(null);
                }
            });
        } else if (acknowledged.values().stream().allMatch(acked -> acked >= revision)) {
            done.complete(null);
        }
    }
}
