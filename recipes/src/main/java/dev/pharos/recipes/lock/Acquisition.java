package dev.pharos.recipes.lock;

import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.QueuePosition;
import dev.pharos.recipes.internal.contention.WaitLimit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** How one type of lock is acquired with a given session. */
interface Acquisition {
    /** Completes with empty if others hold the lock at the limit. After a failure or a cancellation nothing is held. */
    CompletableFuture<Optional<QueuePosition>> start(WaitLimit limit);

    /** Reads the contenders that block the lock, for the message after a timeout. */
    CompletableFuture<String> describeHolders();

    /**
     * Acquires a lock by being first in a queue.
     *
     * @param relation how messages describe the blocking contenders, such as "held by"
     */
    record Queued(ContenderQueue queue, String relation) implements Acquisition {
        @Override
        public CompletableFuture<Optional<QueuePosition>> start(WaitLimit limit) {
            return queue.enter(HolderDescription.now(), limit);
        }

        @Override
        public CompletableFuture<String> describeHolders() {
            return queue.contenders()
                    .thenApply(contenders -> contenders.isEmpty()
                            ? "the lock was released just after the timeout; try again"
                            : relation + " " + HolderDescription.describe(contenders, queue.session()));
        }
    }
}
