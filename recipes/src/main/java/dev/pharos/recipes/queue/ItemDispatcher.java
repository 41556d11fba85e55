package dev.pharos.recipes.queue;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.InternalClients;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseState;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.QueuePosition;
import dev.pharos.recipes.queue.QueueStorage.ClaimableItems;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.wire.internal.Multiplexing;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Claims items for all pending {@code poll} calls of this process, and hands them out in the order of the calls. One
 * read and one transaction serve many calls, so the workers of a process don't conflict with each other. A Pharos
 * server is asked first: it needs one request for both, and keeps processes from conflicting, too.
 *
 * <pre>
 *   idle --poll called--&gt; reads the queue --no items--&gt; waits --event, timeout--&gt; reads the queue
 *     ^                         | ^
 *     +----no pending calls-----+ +--claimed, handed out
 * </pre>
 *
 * <p>Its steps run one at a time on {@code thread}, which owns the fields.
 */
final class ItemDispatcher {
    private static final int MAX_CLAIMS = Multiplexing.MAX_CLAIM_ITEMS;
    private static final int MAX_CHOICES = 8;

    private static final int MAX_READ = 64;

    /** After this time every waiting process reads the queue itself, in case the one that watches it is paused. */
    private static final long MIN_POLL_MILLIS = 2_000;

    /** In a busy queue the next item comes within this time, so its consumers never join the idle ones. */
    private static final long SERVER_WAIT_MILLIS = 50;

    private static final long AFTER_REJECTION_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The approximate size of an item without its value. */
    private static final long KEY_BYTES = 80;

    private static final long RETRY_DELAY_MILLIS = 200;

    private static final CompletableFuture<Void> NOTHING = CompletableFuture.completedFuture(null);

    private final QueueContext context;
    private final QueueStorage storage;
    private final QueueWatcher watcher;
    private final Executor thread;
    private final Deque<PollRequest> requests = new ArrayDeque<>();
    private final List<CompletableFuture<Void>> awaitingSettlement = new ArrayList<>();

    /** Completes when the items are released that were claimed for calls that had ended by then. */
    private CompletableFuture<?> undeliveredReleases = NOTHING;

    private boolean running;
    private long lastValueBytes;
    private long rejectedAt = System.nanoTime() - 2 * AFTER_REJECTION_NANOS;

    /** The failure of a claim that is being cancelled. Another claim could overtake its items until that is done. */
    private @Nullable Throwable unknownClaim;

    /** Grows when other processes are faster. Without competition the first items are claimed. */
    private int choices = 1;

    /**
     * Wakes the dispatcher. It is created before each read of the queue, so that no event is missed meanwhile. Any
     * thread may complete it: with true for an event, and with false after a timeout.
     */
    private volatile CompletableFuture<Boolean> wakeUp = new CompletableFuture<>();

    ItemDispatcher(QueueContext context) {
        this.context = context;
        this.storage = new QueueStorage(context);
        this.watcher = new QueueWatcher();
        this.thread = InternalClients.dispatcher(context.client()).serialExecutor();
    }

    /**
     * Starts a call.
     *
     * @param deadline in terms of {@link System#nanoTime}; the queue is read at least once
     */
    CompletableFuture<Optional<ClaimedItem>> poll(long deadline) {
        PollRequest request = new PollRequest(deadline, new CompletableFuture<>());
        whenDone(request.served(), (claim, failure) -> wake());
        thread.execute(() -> {
            requests.add(request);
            if (running) {
                wake();
            } else {
                running = true;
                readQueue(true);
            }
        });
        return request.served();
    }

    /** Completes when no item is claimed any more for the calls that were cancelled before. Never fails. */
    CompletableFuture<Void> settled() {
        CompletableFuture<Void> settled = new CompletableFuture<>();
        thread.execute(() -> {
            awaitingSettlement.add(settled);
            if (running) {
                wake();
            } else {
                settle();
            }
        });
        return settled;
    }

    /** Called while no claim is under way. */
    private void settle() {
        for (CompletableFuture<Void> settled : awaitingSettlement) {
            whenDone(undeliveredReleases, (released, failure) -> settled.complete(null));
        }
        awaitingSettlement.clear();
    }

    private void wake() {
        wakeUp.complete(true);
    }

    /** @param expectsItems otherwise this is only the periodic check of an idle process */
    private void readQueue(boolean expectsItems) {
        settle();
        requests.removeIf(PollRequest::isServed);
        if (requests.isEmpty()) {
            watcher.stop();
            running = false;
            return;
        }
        wakeUp = new CompletableFuture<>();
        CompletableFuture<KeepAliveLease> lease = context.session().leaseAsync();
        if (!lease.isDone()) {
            then(context.session().tryLeaseAsync(), granted -> readQueue(expectsItems));
        } else if (unknownClaim != null) {
            handleFailure(unknownClaim);
        } else if (expectsItems && mayClaimOnServer()) {
            then(lease, this::claimOnServer);
        } else {
            then(lease, this::readAndClaim);
        }
    }

    private boolean mayClaimOnServer() {
        // The server would give a whole burst of items to the first of the idle processes.
        boolean mustShare = watcher.isWaiting() && requests.size() > 1;
        return !mustShare
                && wantedFromServer() * (lastValueBytes + KEY_BYTES) <= Multiplexing.MAX_CLAIM_BYTES
                && System.nanoTime() - rejectedAt > AFTER_REJECTION_NANOS
                && InternalClients.recipeRpc(context.client()).supportsExtensions();
    }

    private int wantedFromServer() {
        return Math.min(requests.size(), MAX_CLAIMS);
    }

    private void claimOnServer(KeepAliveLease lease) {
        long waitMillis = watcher.isWaiting() ? 0 : Math.max(0, Math.min(SERVER_WAIT_MILLIS, millisToFirstDeadline()));
        ClaimAttempt attempt = new ClaimAttempt(context, lease);
        CompletableFuture<Runnable> next = attempt.claimOnServer(wantedFromServer(), waitMillis)
                .handle((response, failure) -> failure == null
                        ? () -> onServerClaims(response, lease)
                        : () -> onServerFailed(attempt, InternalSessions.causeOf(failure)));
        then(next, Runnable::run);
    }

    private void onServerClaims(ClaimAttempt.ServerClaims response, KeepAliveLease lease) {
        requests.removeIf(PollRequest::isServed);
        if (!response.claims().isEmpty()) {
            deliver(response.claims());
        } else if (response.hasNewItem() || requests.isEmpty()) {
            readQueue(true);
        } else {
            readAndClaim(lease);
        }
    }

    /** If the server rejects the claim RPC, ordinary requests take over. They either succeed or report the cause. */
    private void onServerFailed(ClaimAttempt attempt, Throwable reason) {
        if (reason instanceof CallOutcomeUnknownException) {
            unknownClaim = reason;
            whenDone(
                    attempt.cancel(),
                    (ended, failure) -> {
                        unknownClaim = null;
                        wake();
                    },
                    thread);
        }
        if (unknownClaim != null || InternalSessions.isTransient(context.session(), reason)) {
            handleFailure(reason);
        } else {
            rejectedAt = System.nanoTime();
            readQueue(true);
        }
    }

    private void readAndClaim(KeepAliveLease lease) {
        List<PollRequest> pending = List.copyOf(requests);
        then(storage.readClaimable(Math.min(MAX_READ, MAX_CHOICES * pending.size())), items -> {
            if (items.free().isEmpty()) {
                pending.forEach(PollRequest::expireIfLate);
                await(items);
            } else {
                claim(items, lease, pending);
            }
        });
    }

    private long millisToFirstDeadline() {
        long millis = Long.MAX_VALUE;
        for (PollRequest request : requests) {
            millis = Math.min(millis, request.millisLeft());
        }
        return millis;
    }

    private void await(ClaimableItems items) {
        long untilDue = items.nextDue() - System.currentTimeMillis();
        long poll = MIN_POLL_MILLIS + ThreadLocalRandom.current().nextLong(MIN_POLL_MILLIS);
        watcher.awaitItems(items.revision());
        readLater(Math.max(1, Math.min(Math.min(millisToFirstDeadline(), untilDue), poll)));
    }

    private void readLater(long millis) {
        then(wakeUp.completeOnTimeout(false, millis, TimeUnit.MILLISECONDS), this::readQueue);
    }

    private void claim(ClaimableItems items, KeepAliveLease lease, List<PollRequest> pending) {
        int wanted = Math.min(Math.min(pending.size(), items.share(watcher.isWaiting())), MAX_CLAIMS);
        then(new ClaimAttempt(context, lease).start(items.free(), wanted, choices), claims -> {
            choices = claims.size() == wanted ? Math.max(1, choices - 1) : Math.min(MAX_CHOICES, 2 * choices);
            deliver(claims);
        });
    }

    private void deliver(List<ClaimedItem> claims) {
        claims.forEach(this::deliver);
        watcher.stop();
        readQueue(true);
    }

    private void deliver(ClaimedItem item) {
        lastValueBytes = item.value().length();
        if (item.isOverMaxAttempts()) {
            // If the cluster rejects the dead letter, the item must not stay claimed, nor be claimed again at once.
            whenDone(
                    item.failAsync("the maximum number of attempts was exceeded; the last claim ended without an"
                            + " acknowledgement"),
                    (done, failure) -> item.extendTimeout(Duration.ofNanos(AFTER_REJECTION_NANOS)));
            return;
        }
        while (!requests.isEmpty()) {
            if (requests.remove().served().complete(Optional.of(item))) {
                return;
            }
        }
        undeliveredReleases = CompletableFuture.allOf(
                item.releaseUndelivered(), undeliveredReleases.isDone() ? NOTHING : undeliveredReleases);
    }

    private <A> void then(CompletableFuture<A> step, Consumer<A> next) {
        detach(step.thenAcceptAsync(next, thread)
                .exceptionallyAsync(
                        failure -> {
                            handleFailure(InternalSessions.causeOf(failure));
                            return null;
                        },
                        thread));
    }

    private void handleFailure(Throwable reason) {
        boolean isTransient = InternalSessions.isTransient(context.session(), reason);
        requests.stream()
                .filter(request -> !isTransient || request.millisLeft() <= 0)
                .forEach(request -> request.served().completeExceptionally(reason));
        readLater(RETRY_DELAY_MILLIS);
    }

    /**
     * One pending {@code poll} call.
     *
     * @param deadline in terms of {@link System#nanoTime}
     */
    private record PollRequest(long deadline, CompletableFuture<Optional<ClaimedItem>> served) {

        long millisLeft() {
            return TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
        }

        /** Whether the call has a result or was cancelled. */
        boolean isServed() {
            return served.isDone();
        }

        void expireIfLate() {
            if (millisLeft() <= 0) {
                served.complete(Optional.empty());
            }
        }
    }

    /**
     * Wakes the dispatchers of idle processes when items arrive. Idle processes wait in a {@link ContenderQueue}, and
     * only the first one watches the work queue: a new item wakes it, it claims its share and leaves, and the next
     * process watches. The dispatcher is woken to read the queue when there may be items, or when it is this process's
     * turn to watch.
     *
     * <p>The dispatcher owns the fields; events arrive on any thread.
     */
    private final class QueueWatcher implements WatchListener {
        private final QueueKeys keys = context.keys();
        private @Nullable CompletableFuture<QueuePosition> position;
        private @Nullable Watcher watcher;

        /**
         * Waits for items.
         *
         * @param revision a revision at which there were none
         */
        void awaitItems(long revision) {
            CompletableFuture<QueuePosition> current = position;
            if (current == null
                    || current.isCompletedExceptionally()
                    || (current.isDone() && current.join().isLost())) {
                stop();
                position =
                        ContenderQueue.of(context.session(), keys.idleQueue()).enter("");
                whenDone(position, this::onPosition);
            } else if (current.isDone() && watcher == null) {
                watcher = context.client()
                        .watchAsync(WatchOptions.range(keys.watchedRange()).fromRevision(revision + 1), this);
            }
        }

        private void onPosition(@Nullable QueuePosition first, @Nullable Throwable failure) {
            if (first != null) {
                detach(first.lost().thenRun(ItemDispatcher.this::wake));
                wake();
            } else if (context.session().state() == LeaseState.LOST) {
                wake();
            }
        }

        @Override
        public void onEvents(WatchBatch batch) {
            if (batch.origin() != Origin.EVENTS || hasClaimable(batch)) {
                wake();
            }
        }

        /** Whether an item was added or released. */
        private boolean hasClaimable(WatchBatch batch) {
            Set<Bytes> deleted = batch.events().stream()
                    .filter(WatchEvent::isDelete)
                    .map(event -> event.keyValue().key())
                    .collect(Collectors.toSet());
            return batch.events().stream()
                    .map(event -> event.keyValue().key().toUtf8())
                    .anyMatch(key -> key.startsWith(keys.claimsPrefix())
                            ? deleted.contains(Bytes.fromUtf8(key))
                                    && !deleted.contains(Bytes.fromUtf8(keys.itemKey(
                                            key.substring(keys.claimsPrefix().length()))))
                            : !deleted.contains(Bytes.fromUtf8(key)));
        }

        boolean isWaiting() {
            return position != null;
        }

        /** Stops waiting; the next process watches. */
        void stop() {
            if (watcher != null) {
                watcher.close();
                watcher = null;
            }
            if (position != null) {
                position.cancel(false);
                detach(position.thenCompose(QueuePosition::release));
                position = null;
            }
        }
    }
}
