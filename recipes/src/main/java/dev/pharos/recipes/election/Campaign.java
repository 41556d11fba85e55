package dev.pharos.recipes.election;

import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.HeadPosition;
import dev.pharos.recipes.internal.contention.WaitLimit;
import dev.pharos.recipes.internal.retry.RetryBackoff;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.internal.CompletionCause;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Waits in the queue of an election until first, and enters it again when the position is lost while the session
 * continues. One attempt is under way at a time.
 */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class Campaign {
    private static final Duration MAX_DELAY = Duration.ofSeconds(1);

    private final ContenderQueue queue;
    private final String value;
    private final WaitLimit limit;
    private final CompletableFuture<Optional<HeadPosition>> elected = new CompletableFuture<>();
    private final RetryBackoff backoff = new RetryBackoff(MAX_DELAY);

    private Campaign(ContenderQueue queue, String value, WaitLimit limit) {
        this.queue = queue;
        this.value = value;
        this.limit = limit;
    }

    /** Starts the campaign, which ends with empty if others lead at the limit. Cancelling it deletes the key. */
    static CompletableFuture<Optional<HeadPosition>> start(ContenderQueue queue, String value, WaitLimit limit) {
        Campaign campaign = new Campaign(queue, value, limit);
        campaign.enterQueue();
        return campaign.elected;
    }

    private void enterQueue() {
        if (elected.isDone()) {
            return;
        }
        CompletableFuture<Optional<HeadPosition>> first = queue.enter(value, limit);
        elected.whenComplete((position, failure) -> first.cancel(false));
        first.whenComplete((position, failure) -> {
            if (failure != null) {
                onFailure(CompletionCause.of(failure));
            } else if (!elected.complete(position)) {
                position.ifPresent(HeadPosition::release);
            }
        });
    }

    private void onFailure(Throwable cause) {
        if (cause instanceof SessionLostException && !queue.session().isEnded() && !limit.isReached()) {
            backoff.next()
                    .thenRunAsync(
                            this::enterQueue,
                            queue.session().client().dispatcher().serialExecutor());
        } else {
            elected.completeExceptionally(cause);
        }
    }
}
