package dev.pharos.recipes.queue;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.BackgroundTasks;
import dev.pharos.client.internal.Futures;
import dev.pharos.recipes.internal.contention.SessionPositions;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A pool of workers that process the items of a {@link WorkQueue}. Each worker processes one item at a time. This class
 * is thread-safe.
 */
public final class WorkerPool implements AutoCloseable {
    private static final int MAX_CAUSES = 100;

    /** Longer than a healthy cluster needs for a claim and its release. */
    private static final int SETTLE_SECONDS = 5;

    private final WorkQueue queue;
    private final ItemHandler handler;
    private final BackgroundTasks.Task task;
    private final List<QueueWorker> workers;

    WorkerPool(WorkQueue queue, int count, ItemHandler handler) {
        this.queue = queue;
        this.handler = handler;
        this.workers = Stream.generate(QueueWorker::new).limit(count).toList();
        this.task = InternalClients.background(queue.session().client()).newTask(() -> "the worker pool of " + queue);
        whenDone(terminated(), (done, failure) -> task.close());
        SessionPositions.of(queue.session()).addWorkers(this::closeAsync, terminated());
        workers.forEach(QueueWorker::takeNext);
    }

    /** Stops taking items. The future completes when the current items are processed. */
    public CompletableFuture<Void> closeAsync() {
        workers.forEach(QueueWorker::stop);
        // If the session were closed before, items that no handler has seen would lose an attempt.
        CompletableFuture<Void> settled = queue.settled().completeOnTimeout(null, SETTLE_SECONDS, TimeUnit.SECONDS);
        return InternalClients.dispatcher(queue.session().client())
                .dispatch(settled)
                .thenCompose(done -> terminated());
    }

    /**
     * Returns a future that completes when all workers have stopped. The future fails if the workers stopped because
     * the session ended.
     */
    public CompletableFuture<Void> terminated() {
        return CompletableFuture.allOf(
                workers.stream().map(worker -> worker.ended).toArray(CompletableFuture[]::new));
    }

    /**
     * Stops taking items, and waits until the items in progress are processed. Close the pool before its session.
     *
     * @throws IllegalStateException if called from a handler of this pool, because the handler would wait for itself
     */
    @Override
    public void close() {
        if (workers.stream().anyMatch(worker -> Thread.currentThread().equals(worker.handling))) {
            throw new IllegalStateException(
                    "a handler would deadlock if it called close on its own pool; use closeAsync");
        }
        Futures.await(closeAsync().exceptionally(lost -> null));
    }

    /** A worker: claims an item, calls the handler, acknowledges the item, and repeats. Its tasks run one at a time. */
    private final class QueueWorker {
        private static final System.Logger LOG = System.getLogger(QueueWorker.class.getName());
        private static final Duration POLL_TIMEOUT = Duration.ofHours(1);

        private final Executor thread =
                InternalClients.dispatcher(queue.session().client()).serialExecutor();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private volatile @Nullable CompletableFuture<Optional<ClaimedItem>> polling;
        private volatile @Nullable Thread handling;
        private volatile boolean stopped;
        private boolean hasFailed;

        void takeNext() {
            CompletableFuture<Optional<ClaimedItem>> next = queue.claim(hasFailed ? Duration.ZERO : POLL_TIMEOUT);
            polling = next;
            if (stopped) {
                next.cancel(false);
            }
            whenDone(
                    next.thenAcceptAsync(claim -> claim.ifPresent(this::process), thread),
                    (done, failure) -> afterItem(failure),
                    thread);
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
                hasFailed = false;
                task.succeeded();
                takeNext();
            } else if (queue.session().isEnded()) {
                LOG.log(Level.WARNING, "a worker of {0} has stopped, because its session has ended", queue);
                ended.completeExceptionally(failure);
            } else {
                hasFailed = true;
                detach(task.retryAfter(failure).thenRunAsync(this::takeNext, thread));
            }
        }

        private void process(ClaimedItem claim) {
            try (claim) {
                handling = Thread.currentThread();
                Optional<Throwable> failure = queue.telemetry().process(claim.headers(), () -> handler.handle(claim));
                handling = null;
                failure.ifPresent(thrown -> LOG.log(Level.WARNING, "the handler failed for " + claim, thrown));
                if (!claim.isEnded()) {
                    failure.map(WorkerPool::describe).ifPresentOrElse(claim::fail, claim::ack);
                }
            } catch (RuntimeException failure) {
                LOG.log(
                        Level.WARNING,
                        claim + " was processed but not acknowledged; it will be processed again",
                        failure);
                if (!(failure instanceof ClaimLostException)) {
                    throw failure;
                }
            }
        }
    }

    /** Frameworks wrap exceptions, so often only the root cause tells an operator what to fix. */
    private static String describe(Throwable failure) {
        // A chain of causes may be circular.
        return failure
                + Stream.iterate(failure.getCause(), Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .reduce((outer, inner) -> inner)
                        .map(root -> "; caused by " + root)
                        .orElse("");
    }
}
