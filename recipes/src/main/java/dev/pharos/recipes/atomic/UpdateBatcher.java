package dev.pharos.recipes.atomic;

import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Combines concurrent changes of one key by this program. Changes that arrive while a write is under way are applied
 * together by the next write, so threads of one program don't conflict with each other. Thread-safe.
 */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class UpdateBatcher {
    private static final int MAX_PENDING = 100_000;

    /** The sum of a full batch then stays below 2^61, as members require. */
    private static final long MAX_ADDEND = 1L << 44;

    private final OptimisticKey key;
    private List<PendingUpdate> pending = new ArrayList<>();
    private boolean writing;

    UpdateBatcher(OptimisticKey key) {
        this.key = key;
    }

    /** Completes with the new value. Fails with whatever the change throws; it changes nothing then. */
    CompletableFuture<Optional<Bytes>> apply(UnaryOperator<Optional<Bytes>> transform) {
        return add(0, transform);
    }

    /** Like {@link #apply}, for a change of a counter that adds this number and does nothing else. */
    CompletableFuture<Optional<Bytes>> add(long addend, UnaryOperator<Optional<Bytes>> transform) {
        PendingUpdate update = new PendingUpdate(transform, addend);
        synchronized (this) {
            if (pending.size() == MAX_PENDING) {
                throw new IllegalStateException(
                        "too many pending changes of " + key.key() + "; the limit is " + MAX_PENDING);
            }
            pending.add(update);
            if (writing) {
                return update.result;
            }
            writing = true;
        }
        writeNext();
        return update.result;
    }

    private void writeNext() {
        List<PendingUpdate> batch = takePending();
        if (!batch.isEmpty()) {
            OptimisticUpdate write = new OptimisticUpdate(key, value -> applyAll(batch, value));
            long sum = batch.stream().allMatch(PendingUpdate::isAddition)
                    ? batch.stream().mapToLong(update -> update.addend).sum()
                    : 0;
            (sum == 0 ? write.start() : write.add(sum)).whenComplete((ignored, failure) -> {
                // Starts the next batch first, because callbacks of this one may take long.
                writeNext();
                batch.forEach(update -> update.complete(failure));
            });
        }
    }

    private synchronized List<PendingUpdate> takePending() {
        List<PendingUpdate> batch = pending;
        batch.removeIf(update -> update.result.isDone());
        pending = new ArrayList<>();
        writing = !batch.isEmpty();
        return batch;
    }

    private static Optional<Bytes> applyAll(List<PendingUpdate> batch, Optional<Bytes> value) {
        Optional<Bytes> current = value;
        for (PendingUpdate update : batch) {
            current = update.apply(current);
        }
        return current;
    }

    /** One pending change and its result. Owned by its batch. */
    private static final class PendingUpdate {
        final CompletableFuture<Optional<Bytes>> result = new CompletableFuture<>();
        private final UnaryOperator<Optional<Bytes>> transform;
        private final long addend;
        private Optional<Bytes> after = Optional.empty();
        private @Nullable RuntimeException exception;

        PendingUpdate(UnaryOperator<Optional<Bytes>> transform, long addend) {
            this.transform = transform;
            this.addend = addend;
        }

        boolean isAddition() {
            return addend != 0 && addend <= MAX_ADDEND && addend >= -MAX_ADDEND;
        }

        /**
         * Returns the new value. If the change throws, the value stays as it was for the other changes of the batch.
         */
        Optional<Bytes> apply(Optional<Bytes> before) {
            try {
                after = transform.apply(before);
                exception = null;
                return after;
            } catch (RuntimeException failure) {
                exception = failure;
                return before;
            }
        }

        /** Completes the result with that of the last attempt, or with the failure of the whole batch. */
        void complete(@Nullable Throwable failure) {
            Throwable reason = failure == null ? exception : failure;
            if (reason == null) {
                result.complete(after);
            } else {
                result.completeExceptionally(reason);
            }
        }
    }
}
