package dev.pharos.recipes.queue;

import dev.pharos.client.internal.Futures;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Several workers that process the items of a {@link WorkQueue}, each one item at a time. Thread-safe. */
public final class WorkerPool implements AutoCloseable {
    private final List<QueueWorker> workers;

    WorkerPool(WorkQueue queue, int count, ItemHandler handler) {
        this.workers = Stream.generate(() -> new QueueWorker(queue, handler))
                .limit(count)
                .toList();
        workers.forEach(QueueWorker::takeNext);
    }

    /** Stops taking items. The future completes when the current items are processed. */
    public CompletableFuture<Void> closeAsync() {
        workers.forEach(QueueWorker::stop);
        return terminated();
    }

    /** Completes when all workers have stopped. Fails if they stopped because the session has ended. */
    public CompletableFuture<Void> terminated() {
        return CompletableFuture.allOf(workers.stream().map(QueueWorker::ended).toArray(CompletableFuture[]::new));
    }

    /**
     * Stops taking items, and waits until the current ones are processed. Must not be called by a handler. Close the
     * session afterwards.
     */
    @Override
    public void close() {
        Futures.await(closeAsync().exceptionally(lost -> null));
    }

    /** A worker: claims an item, calls the handler, acknowledges the item, and repeats. Its tasks run one at a time. */
    // The futures of the last callbacks in a chain are ignored.
    @SuppressWarnings("FutureReturnValueIgnored")
    private static final class QueueWorker {
        private static final System.Logger LOG = System.getLogger(QueueWorker.class.getName());
        private static final Duration POLL_TIMEOUT = Duration.ofHours(1);
        private static final int RETRY_DELAY_MILLIS = 1_000;

        private final WorkQueue queue;
        private final ItemHandler handler;
        private final Executor thread;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private volatile @Nullable CompletableFuture<Optional<ClaimedItem>> polling;
        private volatile boolean stopped;

        QueueWorker(WorkQueue queue, ItemHandler handler) {
            this.queue = queue;
            this.handler = handler;
            this.thread = queue.session().client().dispatcher().serialExecutor();
        }

        CompletableFuture<Void> ended() {
            return ended.copy();
        }

        void takeNext() {
            CompletableFuture<Optional<ClaimedItem>> next = queue.pollAsync(POLL_TIMEOUT);
            polling = next;
            if (stopped) {
                next.cancel(false);
            }
            next.thenAcceptAsync(claim -> claim.ifPresent(this::process), thread)
                    .whenCompleteAsync((done, failure) -> afterItem(failure), thread);
        }

        void stop() {
            stopped = true;
            CompletableFuture<Optional<ClaimedItem>> current = polling;
            if (current != null) {
                current.cancel(false);
            }
        }

        private void afterItem(@Nullable Throwable failure) {
            if (stopped || queue.isClosed()) {
                ended.complete(null);
            } else if (failure == null) {
                takeNext();
            } else if (queue.session().isEnded()) {
                ended.completeExceptionally(failure);
            } else {
                LOG.log(
                        Level.WARNING,
                        "no item can be taken from the queue now; the worker retries in a second",
                        failure);
                CompletableFuture.delayedExecutor(RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS, thread)
                        .execute(this::takeNext);
            }
        }

        private void process(ClaimedItem claim) {
            try (claim) {
                String failure = handle(claim);
                if (!claim.isEnded()) {
                    if (failure == null) {
                        claim.ack();
                    } else {
                        claim.fail(failure);
                    }
                }
            } catch (RuntimeException notAcknowledged) {
                LOG.log(
                        Level.WARNING,
                        "an item was processed but could not be acknowledged; it will be processed again",
                        notAcknowledged);
            }
        }

        /** Returns the reason of a failure, or null. */
        // Whatever a handler throws is a failure of its item, not of the worker.
        private @Nullable String handle(ClaimedItem claim) {
            try {
                handler.handle(claim);
                return null;
            } catch (Throwable failure) {
                return failure.toString();
            }
        }
    }
}
