package dev.pharos.recipes.internal.retry;

import dev.pharos.client.Client;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Searches the history of a key for a token that others have overwritten since. */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class TokenHistorySearch implements WatchListener {
    private final IdempotencyToken token;
    private final long lastRevision;
    private final CompletableFuture<Optional<Long>> result = new CompletableFuture<>();

    private TokenHistorySearch(IdempotencyToken token, long lastRevision) {
        this.token = token;
        this.lastRevision = lastRevision;
    }

    /**
     * Returns the revision at which the token was written; empty if it never was.
     *
     * @param lastRevision the search ends at this revision of the key
     */
    static CompletableFuture<Optional<Long>> search(IdempotencyToken token, long lastRevision, Client client) {
        TokenHistorySearch search = new TokenHistorySearch(token, lastRevision);
        Watcher watcher =
                client.watchAsync(WatchOptions.key(token.key()).fromRevision(token.sinceRevision() + 1), search);
        search.result.whenComplete((revision, failure) -> watcher.close());
        return search.result;
    }

    @Override
    public void onEvents(WatchBatch batch) {
        if (batch.origin() != Origin.EVENTS) {
            result.completeExceptionally(unknown("the history of the store was compacted"));
        }
        for (WatchEvent event : batch.events()) {
            if (event.isPut() && event.keyValue().value().equals(token.value())) {
                result.complete(Optional.of(event.keyValue().modRevision()));
            } else if (event.keyValue().modRevision() >= lastRevision) {
                result.complete(Optional.empty());
            }
        }
    }

    @Override
    public void onEnd(CallFailedException reason) {
        result.completeExceptionally(unknown("the history of the store cannot be read: " + reason.description()));
    }

    /** An unknown outcome that isn't transient: another search would fail, too. */
    private static CallFailedException unknown(String reason) {
        return CallFailedException.of(Status.OUT_OF_RANGE.withDescription(reason), Outcome.UNKNOWN);
    }
}
