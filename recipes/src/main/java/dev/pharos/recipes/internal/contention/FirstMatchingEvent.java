package dev.pharos.recipes.internal.contention;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.Client;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Waits for the first watch event that matches a condition, and then closes the watch. */
public final class FirstMatchingEvent {
    private FirstMatchingEvent() {}

    /**
     * Completes at the first matching event, or when events may have been missed; so read the current state afterwards.
     * Fails if the servers cancel the watch. Cancelling the future closes the watch.
     */
    public static CompletableFuture<Void> await(Client client, WatchOptions options, Predicate<WatchEvent> condition) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        Watcher watcher = client.watchAsync(options, new WatchListener() {
            @Override
            public void onEvents(WatchBatch batch) {
                if (batch.origin() != Origin.EVENTS || batch.events().stream().anyMatch(condition)) {
                    result.complete(null);
                }
            }

            @Override
            public void onEnd(CallFailedException reason) {
                result.completeExceptionally(reason);
            }
        });
        whenDone(result, (done, failure) -> watcher.close());
        return result;
    }
}
