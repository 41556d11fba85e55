package dev.pharos.recipes.election;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.model.Subscription;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.QueuePosition;
import dev.pharos.recipes.internal.contention.ReleasingFutures;
import dev.pharos.recipes.internal.contention.WaitLimit;
import dev.pharos.recipes.internal.retry.RetryBackoff;
import dev.pharos.recipes.internal.retry.Timeouts;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.DurationText;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Leader election. The candidate that came first leads, as long as its session lives.
 *
 * <pre>{@code
 * Election election = Election.of(session, "app/leader");
 * try (Leadership leadership = election.campaignAsync("10.0.0.7:80").get()) {
 *     client.kv().commit(Txn.when(leadership.guard()).then(Put.of("app/plan", plan)));
 * }
 * }</pre>
 *
 * <p><b>Guarantee.</b> The cluster has at most one leader at a time, and terms grow. Transactions with
 * {@link Leadership#guard} are applied only while the leader leads. While {@link Leadership#isHeld}, no other candidate
 * is elected, unless the lease is revoked or the key deleted by hand.
 *
 * <p><b>Limits.</b> A leader whose program was paused may not notice the loss, and continue for a moment. Requests that
 * it sends outside the store must carry the {@link Leadership#term}, and be rejected there if a greater term was seen.
 * A dead leader is replaced when its lease ends, one TTL after the last renewal.
 *
 * <p>The keys are those of etcd's Go client, of {@code etcdctl elect} and of the election service of the servers; all
 * of them compete in the same election. Thread-safe.
 */
public final class Election {
    private static final Duration MAX_DELAY = Duration.ofSeconds(1);

    private final Session session;
    private final String name;
    private final ContenderQueue queue;
    private final Duration safetyMargin;

    private Election(Session session, String name, ContenderQueue queue, Duration safetyMargin) {
        this.session = session;
        this.name = name;
        this.queue = queue;
        this.safetyMargin = safetyMargin;
    }

    /** The election with this name. Elections such as {@code app} and {@code app/shard-1} are independent. */
    public static Election of(Session session, String name) {
        return new Election(session, name, ContenderQueue.of(session, name), Duration.ZERO);
    }

    /**
     * Returns this election with a safety margin: a leadership counts as lost this long before its lease ends. The
     * leader has this time to stop before another candidate is elected.
     *
     * @param time at most half of the session's TTL, because leases are renewed every third of it
     */
    public Election withSafetyMargin(Duration time) {
        if (time.isNegative() || time.multipliedBy(2).compareTo(session.ttl()) > 0) {
            throw new IllegalArgumentException("the safety margin must be between 0 and half of the session's TTL of "
                    + session.ttl() + ", not " + time);
        }
        return new Election(session, name, queue, time);
    }

    Session session() {
        return session;
    }

    /**
     * Campaigns until elected. The time limits the wait for other leaders, and not the requests to the cluster.
     *
     * @param value what others see of this candidate, such as its address
     * @return empty if others led until the timeout; this candidate has left the election then
     * @throws SessionLostException if the session has ended, or gets no lease within the timeout
     * @throws CallFailedException if the servers refuse, or none answers within the timeout
     */
    public Optional<Leadership> campaign(String value, Duration time) throws InterruptedException {
        try {
            return WaitLimit.await(time, limit -> campaign(value, limit), Election::resign);
        } catch (CallFailedException failure) {
            throw failure.withContext(notElectedWithin(time));
        } catch (SessionLostException lost) {
            throw lost.withContext(notElectedWithin(time));
        }
    }

    private static void resign(Optional<Leadership> leadership) {
        leadership.ifPresent(unwanted -> detach(unwanted.resignAsync()));
    }

    /** After a timeout, checks that the cluster can be reached: otherwise it isn't known that others lead. */
    void requireReachable(Duration time) {
        Optional<SessionLostException> noLease = session.requestFailure();
        if (noLease.isPresent()) {
            throw noLease.get().withContext(notElectedWithin(time));
        }
        Timeouts.requireReachable(session.client(), queue.prefix(), notElectedWithin(time));
    }

    private String notElectedWithin(Duration time) {
        return "this candidate was not elected in " + name + " within " + DurationText.of(time);
    }

    /**
     * Asynchronous variant of {@link #campaign(String, Duration)}. Cancel the future to leave the election. With a
     * session of {@link Session#openRecovering}, the candidate campaigns again with each new lease, and the future
     * fails only when the session ends.
     */
    public CompletableFuture<Leadership> campaignAsync(String value) {
        return ReleasingFutures.map(
                campaign(value, WaitLimit.none()), Optional::orElseThrow, unwanted -> detach(unwanted.resignAsync()));
    }

    /** Starts a campaign, which ends with empty if others lead at the limit. Cancelling it deletes the key. */
    private CompletableFuture<Optional<Leadership>> campaign(String value, WaitLimit limit) {
        CompletableFuture<Optional<QueuePosition>> elected = new CompletableFuture<>();
        enterQueue(value, limit, new RetryBackoff(MAX_DELAY), elected);
        return ReleasingFutures.map(
                elected,
                first -> first.map(position -> Leadership.start(queue, position, safetyMargin)),
                Election::resign);
    }

    /** Waits in the queue until first, and enters it again when the position is lost while the session continues. */
    private void enterQueue(
            String value, WaitLimit limit, RetryBackoff backoff, CompletableFuture<Optional<QueuePosition>> elected) {
        if (elected.isDone()) {
            return;
        }
        CompletableFuture<Optional<QueuePosition>> first = queue.enter(value, limit);
        whenDone(elected, (position, failure) -> first.cancel(false));
        whenDone(first, (position, failure) -> {
            if (failure == null) {
                if (!elected.complete(position)) {
                    position.ifPresent(unwanted -> detach(unwanted.release()));
                }
            } else if (CompletionCause.of(failure) instanceof SessionLostException
                    && !session.isEnded()
                    && !limit.isReached()) {
                Executor executor = session.client().dispatcher().serialExecutor();
                detach(backoff.next().thenRunAsync(() -> enterQueue(value, limit, backoff, elected), executor));
            } else {
                elected.completeExceptionally(CompletionCause.of(failure));
            }
        });
    }

    public Optional<Candidate> leader() {
        return Futures.await(leaderAsync());
    }

    /** Asynchronous variant of {@link #leader}. */
    public CompletableFuture<Optional<Candidate>> leaderAsync() {
        return queue.first().thenApply(first -> first.map(Candidate::of));
    }

    /** All candidates, in the order in which they are elected. */
    public List<Candidate> candidates() {
        return Futures.await(queue.contenders()).stream().map(Candidate::of).toList();
    }

    /**
     * Reports the current leader, then each later leader and each value that a leader proclaims, in order; empty while
     * there is none. Leaders are skipped if the history was compacted before they could be reported.
     */
    public Subscription observe(Consumer<Optional<Candidate>> listener) {
        WatchOptions all = WatchOptions.prefix(queue.prefix()).withInitialState();
        return session.client().watchAsync(all, new LeaderTracker(listener))::close;
    }

    @Override
    public String toString() {
        return "Election[" + name + "]";
    }

    /**
     * Derives the leader after each revision from the watch events of all candidates. Called by one thread at a time.
     */
    private final class LeaderTracker implements WatchListener {
        private static final System.Logger LOG = System.getLogger(LeaderTracker.class.getName());

        private final Consumer<Optional<Candidate>> listener;
        private final Map<Bytes, KeyValue> candidates = new HashMap<>();
        private final TreeSet<KeyValue> byCreateRevision =
                new TreeSet<>(Comparator.comparingLong(KeyValue::createRevision).thenComparing(KeyValue::key));
        private boolean started;
        private Optional<KeyValue> reported = Optional.empty();

        LeaderTracker(Consumer<Optional<Candidate>> listener) {
            this.listener = listener;
        }

        @Override
        public void onEvents(WatchBatch batch) {
            if (batch.origin() == Origin.SNAPSHOT) {
                candidates.clear();
                byCreateRevision.clear();
            }
            long revision = 0;
            for (WatchEvent event : batch.events()) {
                long next = event.keyValue().modRevision();
                // The intermediate states of a resynchronisation never existed in the store.
                if (batch.origin() == Origin.EVENTS && revision != 0 && next != revision) {
                    report();
                }
                revision = next;
                if (queue.contains(event.keyValue())) {
                    apply(event);
                }
            }
            report();
        }

        private void apply(WatchEvent event) {
            KeyValue pair = event.keyValue();
            KeyValue previous = event.isPut() ? candidates.put(pair.key(), pair) : candidates.remove(pair.key());
            if (previous != null) {
                byCreateRevision.remove(previous);
            }
            if (event.isPut()) {
                byCreateRevision.add(pair);
            }
        }

        private void report() {
            Optional<KeyValue> first =
                    byCreateRevision.isEmpty() ? Optional.empty() : Optional.of(byCreateRevision.first());
            if (!started || !first.equals(reported)) {
                started = true;
                reported = first;
                listener.accept(first.map(Candidate::of));
            }
        }

        @Override
        public void onEnd(CallFailedException reason) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the servers ended the watch of an election; its observer gets no more leaders",
                    reason);
        }
    }
}
