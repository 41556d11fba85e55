package dev.pharos.recipes.election;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.metrics.RecipeMeter;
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
import dev.pharos.recipes.internal.telemetry.Telemetry;
import dev.pharos.recipes.session.InternalSessions;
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
 * A leader election. The earliest candidate is the leader, for as long as its session is alive.
 *
 * <pre>{@code
 * Election election = Election.of(session, "app/leader");
 * try (Leadership leadership = election.campaignAsync("10.0.0.7:80").get()) {
 *     client.kv().commit(Txn.when(leadership.guard()).then(Put.of("app/plan", plan)));
 * }
 * }</pre>
 *
 * <p><b>Guarantee.</b> The cluster has at most one leader at a time, and terms increase. Transactions with
 * {@link Leadership#guard} are applied only while the leadership lasts. While {@link Leadership#isHeld} returns true,
 * no other candidate is elected, unless the lease is revoked or the key is deleted manually.
 *
 * <p><b>Limits.</b> A leader whose process was paused may not notice that it has lost the leadership, and may continue
 * for a moment. Requests to external systems must therefore carry the {@link Leadership#term}, and those systems must
 * reject a request if they have seen a greater term. A leader that crashes is replaced when its lease expires, one TTL
 * after the last renewal.
 *
 * <p>This class uses the same keys as etcd's Go client, {@code etcdctl elect} and the election service of the servers,
 * so all their candidates compete in the same election. This class is thread-safe.
 */
public final class Election {
    private static final Duration MAX_DELAY = Duration.ofSeconds(1);

    private final Session session;
    private final String name;
    private final ContenderQueue queue;

    private Election(ContenderQueue queue) {
        this.session = queue.session();
        this.name = queue.name();
        this.queue = queue;
    }

    /** Returns the election with this name. Elections such as {@code app} and {@code app/shard-1} are independent. */
    public static Election of(Session session, String name) {
        return new Election(ContenderQueue.of(session, name, ContenderQueue.Kind.ELECTION));
    }

    /**
     * Returns a copy of this election with a safety margin. A leadership is considered lost this long before its lease
     * expires, which gives the leader time to stop before another candidate is elected.
     *
     * @param time the margin. It may be at most half of the session's TTL, because leases are renewed every third of
     *     the TTL
     */
    public Election withSafetyMargin(Duration time) {
        return new Election(queue.withSafetyMargin(time));
    }

    Session session() {
        return session;
    }

    /**
     * Campaigns until this candidate is elected or the timeout elapses. The timeout limits the wait for other leaders,
     * but not the requests to the cluster.
     *
     * @param value the value that this candidate publishes, such as its address
     * @return empty if other candidates led until the timeout, in which case this candidate has left the election
     * @throws SessionLostException if the session has ended, or obtains no lease within the timeout
     * @throws CallFailedException if the servers reject the request, or no server responds within the timeout
     */
    public Optional<Leadership> campaign(String value, Duration time) throws InterruptedException {
        try {
            return WaitLimit.await(time, limit -> campaign(value, limit), Election::resign);
        } catch (CallFailedException failure) {
            throw failure.withContext(notElectedWithin(time));
        } catch (SessionLostException lost) {
            throw InternalSessions.withContext(lost, notElectedWithin(time));
        }
    }

    private static void resign(Optional<Leadership> leadership) {
        leadership.ifPresent(unwanted -> detach(unwanted.resignAsync()));
    }

    /**
     * After a timeout, checks that the cluster is reachable. Otherwise it is unknown whether another candidate leads.
     */
    void requireReachable(Duration time) {
        Optional<SessionLostException> noLease = session.requestFailure();
        if (noLease.isPresent()) {
            throw InternalSessions.withContext(noLease.get(), notElectedWithin(time));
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
        return campaignAsync(value, WaitLimit.none());
    }

    CompletableFuture<Leadership> campaignAsync(String value, WaitLimit unlimited) {
        return ReleasingFutures.map(
                campaign(value, unlimited), Optional::orElseThrow, unwanted -> detach(unwanted.resignAsync()));
    }

    /** Starts a campaign, which ends with empty if others lead at the limit. Cancelling it deletes the key. */
    private CompletableFuture<Optional<Leadership>> campaign(String value, WaitLimit limit) {
        new Telemetry(session.client(), name).record(RecipeMeter.LEADER, 0);
        CompletableFuture<Optional<QueuePosition>> elected = new CompletableFuture<>();
        enterQueue(value, limit, new RetryBackoff(MAX_DELAY), elected);
        return ReleasingFutures.map(
                elected, first -> first.map(position -> new Leadership(queue, position)), Election::resign);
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
                Executor executor = InternalClients.dispatcher(session.client()).serialExecutor();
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

    /** Returns all candidates, in the order in which they will be elected. */
    public List<Candidate> candidates() {
        return Futures.await(queue.contenders()).stream().map(Candidate::of).toList();
    }

    /**
     * Calls the listener, in order, with the current leader, each later leader and each value that a leader proclaims.
     * The listener receives an empty {@code Optional} when there is no leader. Leaders are skipped if the history was
     * compacted before they could be reported.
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
                try {
                    listener.accept(first.map(Candidate::of));
                } catch (RuntimeException failure) {
                    // The rest of the batch must still be applied.
                    System.getLogger(Election.class.getName())
                            .log(System.Logger.Level.ERROR, "an observer of " + name + " threw an exception", failure);
                }
            }
        }
    }
}
