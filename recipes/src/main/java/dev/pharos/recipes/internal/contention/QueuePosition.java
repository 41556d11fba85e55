package dev.pharos.recipes.internal.contention;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.common.collect.Maps;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.channel.ReadFloor;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.DeleteResult;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.InternalKv;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.recipes.internal.contention.ContenderQueue.Admission;
import dev.pharos.recipes.internal.contention.ContenderQueue.Kind;
import dev.pharos.recipes.internal.retry.RetryingCall;
import dev.pharos.recipes.internal.retry.RetryingCall.RetryResult;
import dev.pharos.recipes.internal.retry.Timeouts;
import dev.pharos.recipes.internal.retry.WriteFence;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * One place in a {@link ContenderQueue}, from before its keys are written until they are certainly deleted. Locks,
 * semaphores and elections all use this state machine. The methods are in the order of the states.
 *
 * <pre>
 *   ENTERING --keys written--&gt; WAITING --nothing blocks it--&gt; HELD --lease or key lost--&gt; LOST
 *      |                          |                            |                           |
 *      +--timeout, cancellation or failure--&gt; RELEASING &lt;------+---------release-----------+
 *                                                 |
 *                                                 +--keys deleted, or lease ended--&gt; GONE
 * </pre>
 *
 * <p>The state never goes back, so a loss is final. A lost position keeps its keys until it is released, because its
 * holder may still be working.
 *
 * <p>Thread-safe. All futures but {@link #lost} may complete on the network thread, and none completes under the
 * monitor. Until the position is held, one step is in progress at a time.
 */
public final class QueuePosition {
    /** How long callers wait for a release. A healthy cluster needs less, even to elect a leader. */
    public static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(5);

    /** After an outage, the cluster still has the leases that their clients have given up. */
    private static final Duration MAX_OUTAGE = Duration.ofHours(1);

    enum State {
        ENTERING,
        WAITING,
        HELD,
        LOST,
        RELEASING,
        GONE
    }

    /** What a position waits for before it checks again. */
    public record Blocker(WatchOptions watch, Predicate<WatchEvent> isRelevant) {}

    private final ContenderQueue queue;
    private final SessionPositions siblings;
    private final Client client;
    private final KeepAliveLease lease;
    private final List<String> keys;
    private final WaitLimit limit;
    private final WriteFence fence;

    private final CompletableFuture<Optional<QueuePosition>> turn = new CompletableFuture<>();
    private final CompletableFuture<Boolean> holdEnded = new CompletableFuture<>();
    private final UnmodifiableFuture lost = new UnmodifiableFuture();
    private final CompletableFuture<Void> gone = new CompletableFuture<>();
    private final AtomicBoolean isWatched = new AtomicBoolean();

    @GuardedBy("this")
    private State state = State.ENTERING;
    /** The writes in flight, each with the future of its caller. */
    @GuardedBy("this")
    private final IdentityHashMap<CompletableFuture<Void>, CompletableFuture<?>> writes = new IdentityHashMap<>(2);

    @GuardedBy("this")
    private boolean isGuardShared;

    private volatile String key;
    private volatile long revision;
    private volatile boolean mayHaveKeys;
    private volatile boolean isFirst;
    private volatile boolean wasLost;
    private volatile boolean mustStop;
    private volatile boolean isTold;
    private volatile Optional<Thread> owner;
    private volatile CompletableFuture<?> pause = CompletableFuture.completedFuture(null);

    QueuePosition(ContenderQueue queue, KeepAliveLease lease, List<String> keys, WaitLimit limit) {
        this.queue = queue;
        this.owner = limit.thread();
        this.siblings = SessionPositions.of(queue.session());
        this.client = queue.session().client();
        this.lease = lease;
        this.keys = keys;
        this.key = keys.get(0);
        this.limit = limit;
        // A fence key under the name itself would block etcd's own clients.
        this.fence = InternalSessions.newFence(queue.session(), queue.name() + ".fence/");
    }

    /** Makes a transition if the state is within the given range. */
    private synchronized boolean move(State first, State last, State next) {
        boolean isAllowed = state.compareTo(first) >= 0 && state.compareTo(last) <= 0;
        state = isAllowed ? next : state;
        return isAllowed;
    }

    // ENTERING

    /** Completes when the position is held, or with empty at the limit. Any other outcome deletes the keys. */
    CompletableFuture<Optional<QueuePosition>> enter(String value) {
        whenDone(turn, (held, failure) -> {
            pause.cancel(false);
            if (failure != null) {
                detach(release());
            }
        });
        limit.whenReached(() -> pause.cancel(false));
        siblings.add(this);
        if (limit.isReached()) {
            step(
                    siblings.whenReleased(queue.name()),
                    released -> writeKeys(value, queue.admission().isEmpty()));
        } else {
            writeKeys(value, false);
        }
        return turn;
    }

    /** @param onlyIfEmpty for a contender that will not wait, whose keys would only block others */
    private void writeKeys(String value, boolean onlyIfEmpty) {
        Txn entry = Txn.when(Compare.absent(key))
                .then(queue.readOlder())
                .then(keys.stream()
                        .map(own -> Put.of(own, value).withLease(lease.id()))
                        .toArray(Operation[]::new))
                .otherwise(Get.key(key));
        Txn txn = onlyIfEmpty ? entry.and(queue.isEmpty()).otherwise(queue.getLast()) : entry;
        step(retry(() -> write(State.ENTERING, txn)), response -> {
            if (response.succeeded()) {
                onEntered(response.revision());
                awaitOlder(response);
            } else if (response.get(0).first().isPresent()) {
                // The response to an earlier attempt was lost.
                onEntered(response.get(0).first().get().createRevision());
                check();
            } else if (queue.lastContender(response.get(1)).isPresent()) {
                onDeleted();
                turn.complete(Optional.empty());
            } else {
                writeKeys(value, false);
            }
        });
    }

    private void onEntered(long createRevision) {
        revision = createRevision;
        fence.allowOtherLeases();
        limit.entered();
        move(State.ENTERING, State.ENTERING, State.WAITING);
    }

    /** Continues after a request, unless the caller has stopped waiting. */
    private <T> void step(CompletableFuture<T> request, Consumer<T> next) {
        whenDone(
                request.thenAccept(response -> {
                    if (!turn.isDone()) {
                        next.accept(response);
                    }
                }),
                (done, failure) -> {
                    if (failure != null) {
                        abort(InternalSessions.causeOf(failure));
                    }
                });
    }

    private <T> CompletableFuture<T> retry(Supplier<CompletableFuture<T>> request) {
        return RetryingCall.start(client, () -> !turn.isDone() && !limit.isReached(), request)
                .thenApply(RetryResult::value);
    }

    /** Sends an idempotent transaction, and retries it while the caller waits. */
    public CompletableFuture<TxnResult> send(Txn txn) {
        return retry(() -> turn.isDone()
                ? CompletableFuture.failedFuture(new CancellationException())
                : InternalKv.send(client.kv().async(), txn));
    }

    /** Fails the acquisition, unless the position is already held. */
    void abort(Throwable reason) {
        turn.completeExceptionally(reason);
    }

    // WAITING

    private void awaitOlder(TxnResult entry) {
        Optional<KeyValue> predecessor = queue.lastContender(entry.get(0));
        if (queue.countOlder(entry) == 0) {
            onFirst();
        } else if (InternalClients.recipeRpc(client).supportsExtensions() && !limit.isReached()) {
            awaitTurn();
        } else if (predecessor.isPresent() && !limit.isReached()) {
            await(deletionOf(predecessor.get(), revision));
        } else {
            check();
        }
    }

    /** Lets a Pharos member wait. Otherwise, the position reads the queue and watches its predecessor. */
    private void awaitTurn() {
        step(pause(InternalClients.recipeRpc(client).awaitTurn(queue.membership(), key, revision)), failure -> {
            if (failure.isEmpty()) {
                onFirst();
            } else if (failure.get() instanceof CallFailedException call && call.is(EtcdError.TOO_MANY_REQUESTS)) {
                // Thousands of rejected waiters that scan the queue at once would all time out, repeatedly.
                CompletableFuture<Void> scanned = new CompletableFuture<>();
                whenDone(
                        pause(siblings.enqueueScan(queue.name(), scanned)),
                        (due, none) -> check(() -> scanned.complete(null)));
            } else {
                check();
            }
        });
    }

    /** Completes with the failure of a wait, if any. The limit and the end of the acquisition cancel the wait. */
    private CompletableFuture<Optional<Throwable>> pause(CompletableFuture<?> wait) {
        pause = wait;
        if (turn.isDone() || limit.isReached()) {
            wait.cancel(false);
        }
        return wait.handle((done, failure) -> Optional.ofNullable(failure).map(CompletionCause::of));
    }

    private void onFirst() {
        isFirst = true;
        if (queue.admission().isPresent()) {
            check();
        } else {
            hold();
        }
    }

    private void check() {
        check(() -> {});
    }

    /** At the limit, one last check makes the result that of the cluster, however short the timeout was. */
    private void check(Runnable afterRead) {
        boolean isLast = limit.isReached();
        Optional<Admission> admission = queue.admission().filter(rule -> isFirst || isLast);
        CompletableFuture<Optional<Blocker>> read =
                admission.map(rule -> rule.tryAdmit(this)).orElseGet(() -> findPredecessor(queue.getLast()));
        step(read.whenComplete((blocker, failure) -> afterRead.run()), blocker -> {
            if (blocker.isEmpty() && admission.isPresent()) {
                hold();
            } else if (blocker.isEmpty()) {
                onFirst();
            } else if (isLast) {
                step(
                        release().completeOnTimeout(null, RELEASE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS),
                        left -> turn.complete(Optional.empty()));
            } else {
                await(blocker.get());
            }
        });
    }

    /** Usually the last older key is the predecessor. If it belongs to another queue, all older keys are read. */
    private CompletableFuture<Optional<Blocker>> findPredecessor(Get olderKeys) {
        return send(Txn.of(Get.key(key), olderKeys.createdBetween(0, revision - 1)))
                .thenCompose(response -> {
                    requireOwnKey(response.get(0));
                    Optional<KeyValue> predecessor = queue.lastContender(response.get(1));
                    return predecessor.isEmpty() && response.get(1).hasMore()
                            ? findPredecessor(queue.getAllInReverse())
                            : CompletableFuture.completedFuture(
                                    predecessor.map(older -> deletionOf(older, response.revision())));
                });
    }

    /** Checks a read of the {@link #key}, which is gone if the lease has ended meanwhile (etcd#11456). */
    public void requireOwnKey(GetResult read) {
        if (read.first().filter(own -> own.createRevision() == revision).isEmpty()) {
            throw new SessionLostException(
                    "another client deleted the key " + key + " while this caller was waiting in the queue");
        }
    }

    private static Blocker deletionOf(KeyValue predecessor, long readRevision) {
        return new Blocker(WatchOptions.key(predecessor.key()).fromRevision(readRevision + 1), WatchEvent::isDelete);
    }

    private void await(Blocker blocker) {
        CompletableFuture<Void> changed = new CompletableFuture<>();
        Watcher watcher = client.watchAsync(blocker.watch(), batch -> {
            if (batch.origin() != Origin.EVENTS || batch.events().stream().anyMatch(blocker.isRelevant())) {
                changed.complete(null);
            }
        });
        step(pause(changed).thenRun(watcher::close), ended -> check());
    }

    // HELD

    private void hold() {
        if (move(State.WAITING, State.WAITING, State.HELD)) {
            ReadFloor reads = client.rpc().channel().readFloor();
            if (queue.kind() != Kind.INTERNAL) {
                reads.onAcquired();
                detach(holdEnded.thenRun(reads::onReleased));
            }
            if (!queue.safetyMargin().isZero()) {
                scheduleLoss();
            }
            siblings.onHeld(this);
            turn.complete(Optional.of(this));
        }
    }

    private void scheduleLoss() {
        long nanos = remaining().toNanos();
        if (nanos > 0) {
            CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run)
                    .execute(this::scheduleLoss);
        }
    }

    /** Begins to watch for the deletion of the key by another client. Short holds are spared that cost. Idempotent. */
    public void watchKey() {
        if (state() == State.HELD && !isWatched.getAndSet(true)) {
            watch(key);
        }
    }

    boolean isLongHeld() {
        return isWatched.get();
    }

    private void watch(String watched) {
        try {
            Watcher watcher = client.watchAsync(WatchOptions.key(watched).withInitialState(), batch -> {
                if (batch.events().isEmpty()
                        || batch.events().stream()
                                .anyMatch(event ->
                                        event.isDelete() || event.keyValue().createRevision() != revision)) {
                    onKeyMissing(watched);
                }
            });
            detach(holdEnded.thenRun(watcher::close));
        } catch (CallFailedException clientClosed) {
            lose();
        }
    }

    /** Returns how long no other contender can be first, or zero if the holder must stop. */
    public Duration remaining() {
        Duration left = isLeaseAlive() ? lease.remaining().minus(queue.safetyMargin()) : Duration.ZERO;
        if (left.isNegative() || left.isZero()) {
            lose();
        }
        return state() == State.HELD && !mustStop ? left : Duration.ZERO;
    }

    /** Returns a condition that holds while the key exists. An early release is then impossible (ADR 43). */
    public synchronized Compare guard(String guarded) {
        isGuardShared = true;
        return state.compareTo(State.HELD) > 0
                ? Compare.createRevision(Bytes.fromUtf8(guarded), Operator.LESS, 0)
                : exists(guarded);
    }

    public Compare guard() {
        return guard(key);
    }

    private Compare exists(String guarded) {
        return Compare.createRevision(Bytes.fromUtf8(guarded), Operator.EQUAL, revision);
    }

    /** Commits a transaction, as the first operation of the result, if the position is held with this key. */
    public CompletableFuture<TxnResult> commit(String guarded, Txn txn) {
        return Futures.map(write(State.HELD, Txn.when(exists(guarded)).then(txn)), result -> {
            if (!result.succeeded()) {
                onKeyMissing(guarded);
            }
            return result;
        });
    }

    /**
     * Writes through the fence if the position is in the given state. A write that its caller has cancelled is still in
     * flight, so later writes wait for it.
     */
    private CompletableFuture<TxnResult> write(State required, Txn txn) {
        CompletableFuture<TxnResult> result = new CompletableFuture<>();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Void> earlier;
        synchronized (this) {
            if (state != required) {
                return notWritten();
            }
            earlier = whenWritten(CompletableFuture::isDone);
            var unused = writes.put(ended, result);
        }
        whenDone(earlier.thenCompose(done -> sendFenced(txn)), (response, failure) -> {
            if (failure == null || !fence.isSettled()) {
                mayHaveKeys = true;
            }
            synchronized (this) {
                var unused = writes.remove(ended);
            }
            if (failure == null) {
                result.complete(response);
            } else {
                result.completeExceptionally(failure);
            }
            ended.complete(null);
        });
        return result;
    }

    /** A fence that cannot be written gives up the lease, and does not stop the earlier write. */
    private CompletableFuture<TxnResult> sendFenced(Txn txn) {
        return fence.settle()
                .thenCompose(settled ->
                        revision != 0 && (isLost() || !isLeaseAlive()) ? notWritten() : fence.send(lease.id(), txn));
    }

    private static CompletableFuture<TxnResult> notWritten() {
        return CompletableFuture.completedFuture(new TxnResult(0, false, List.of()));
    }

    private synchronized CompletableFuture<Void> whenWritten(Predicate<CompletableFuture<?>> ofCaller) {
        return writes.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.allOf(
                        Maps.filterValues(writes, ofCaller::test).keySet().toArray(CompletableFuture<?>[]::new));
    }

    /** Holds the position with a writer's second key from now on. Completes when the first key is deleted. */
    public CompletableFuture<Void> downgrade() {
        key = keys.get(1);
        if (isWatched.get()) {
            watch(key);
        }
        Txn deletion = Txn.when(exists(key)).then(Delete.key(keys.get(0)));
        return whenWritten(any -> true)
                .thenCompose(written -> RetryingCall.inBackground(
                        client,
                        () -> "the downgrade of " + keys.get(0),
                        () -> !isLost() && !holdEnded.isDone(),
                        () -> InternalKv.send(client.kv().async(), deletion)))
                .handle((result, failure) -> {
                    if (failure != null
                            || !result.value().succeeded()
                            || !(result.ambiguous() || hasDeleted(result.value(), 0))) {
                        lose();
                    }
                    return null;
                });
    }

    /** Tells the holder to finish its work, as a loss does. Its guarded writes still succeed. */
    void requestStop() {
        if (state() == State.HELD && !mustStop) {
            tellHolder();
        }
    }

    // LOST

    void onLeaseLost(String reason) {
        abort(new SessionLostException("the key " + key + " was lost with its lease: " + reason
                + (queue.session().isEnded() ? "; open a new session" : "; retry the operation")));
        lose();
        if (state() == State.RELEASING) {
            onDeleted();
        }
    }

    private void onKeyMissing(String missing) {
        if (missing.equals(key)) {
            lose();
        }
    }

    private void lose() {
        synchronized (this) {
            if (!move(State.HELD, State.HELD, State.LOST)) {
                return;
            }
            wasLost = true;
            mustStop = true;
        }
        holdEnded.complete(true);
        tellHolder();
    }

    private void tellHolder() {
        mustStop = true;
        InternalClients.dispatcher(client).serialExecutor().execute(() -> {
            lost.signal();
            isTold = true;
        });
    }

    /** Returns whether the callbacks of {@link #lost} are due or running. */
    boolean isTellingHolder() {
        return mustStop && !isTold;
    }

    /** Returns whether the position was lost while it was held. A release may be the first to find that out. */
    public boolean isLost() {
        return remaining().isZero() && wasLost;
    }

    /** Completes on a callback thread when the holder must stop, and not after a release. */
    public CompletableFuture<Void> lost() {
        return remaining().isZero() && mustStop ? CompletableFuture.completedFuture(null) : lost;
    }

    /** Completes when the position is no longer held, with whether it was lost. */
    public CompletableFuture<Boolean> whenHoldEnded() {
        return holdEnded;
    }

    // RELEASING

    /**
     * Deletes the keys, and completes when a response or the end of the lease proves that. Idempotent, and never fails.
     */
    public CompletableFuture<Void> release() {
        beginRelease(CompletableFuture.completedFuture(null));
        return gone.copy();
    }

    /** Like {@link #commit}, but the same write deletes the keys. If it fails, an ordinary release follows. */
    public CompletableFuture<TxnResult> commitAndRelease(String guarded, Txn txn) {
        CompletableFuture<TxnResult> last = new CompletableFuture<>();
        if (isLost() || !beginRelease(last)) {
            detach(release());
            return notWritten();
        }
        return whenWritten(any -> true)
                .thenCompose(written ->
                        sendFenced(Txn.when(exists(guarded)).then(txn).then(deletions())))
                .whenComplete((result, failure) -> {
                    if (failure == null && result.succeeded()) {
                        onDeleted();
                    } else if (failure == null) {
                        wasLost = true;
                    }
                    last.complete(result);
                })
                .copy();
    }

    /** The deletion waits for the writes in flight. It would otherwise overtake a commit, or even the entry. */
    private boolean beginRelease(CompletableFuture<?> lastWrite) {
        if (!move(State.ENTERING, State.LOST, State.RELEASING)) {
            return false;
        }
        CompletableFuture<Void> attempted = siblings.onReleasing(queue.name());
        whenDone(CompletableFuture.allOf(lastWrite, whenWritten(any -> true)), (written, none) -> {
            if (!mayHaveKeys || (state() == State.GONE && isLeaseAlive())) {
                onDeleted();
                attempted.complete(null);
            } else {
                deleteInBackground(attempted);
            }
        });
        holdEnded.complete(false);
        return true;
    }

    private void deleteInBackground(CompletableFuture<Void> attempted) {
        BooleanSupplier mayBeOutage = Timeouts.notExpired(MAX_OUTAGE);
        // If the lease was abandoned in place of the fence, a late commit is still possible.
        Supplier<CompletableFuture<Boolean>> attempt =
                () -> (isLeaseAlive() && mayHandOverEarly() ? handOver() : delete())
                        .whenComplete((existed, failure) -> {
                            attempted.complete(null);
                            if (failure != null && !isLeaseAlive()) {
                                onDeleted();
                            }
                        });
        whenDone(
                RetryingCall.inBackground(
                        client,
                        () -> "the release of " + key,
                        () -> isLeaseAlive() || mayBeOutage.getAsBoolean(),
                        attempt),
                (existed, failure) -> {
                    if (failure == null && !existed.value() && !existed.ambiguous()) {
                        wasLost = true;
                    }
                    onDeleted();
                });
    }

    private boolean isLeaseAlive() {
        return InternalSessions.hasLease(session(), lease.id())
                && !lease.remaining().isZero();
    }

    /**
     * No guarded write may be possible any more. Observers of elections and waiters for permits read the committed
     * keys.
     */
    private synchronized boolean mayHandOverEarly() {
        return isFirst
                && !isGuardShared
                && fence.isSettled()
                && key.equals(keys.get(0))
                && queue.kind() != Kind.ELECTION
                && queue.admission().isEmpty()
                && InternalClients.recipeRpc(client).supportsExtensions();
    }

    /** Completes with whether the key existed. An entry with an unknown outcome could otherwise recreate the keys. */
    private CompletableFuture<Boolean> delete() {
        return (revision == 0 ? fence.settle() : CompletableFuture.completedFuture(null))
                .thenCompose(settled -> keys.size() == 1
                        ? InternalKv.send(client.kv().async(), Delete.key(key))
                                .thenApply(result -> result.deleted() > 0)
                        : InternalKv.send(client.kv().async(), Txn.of(deletions()))
                                .thenApply(result -> hasDeleted(result, keys.indexOf(key))));
    }

    /**
     * Lets the next contender begin before the deletion is committed. The member may decline, or a key may be missing.
     */
    private CompletableFuture<Boolean> handOver() {
        return InternalClients.recipeRpc(client)
                .release(keys, revision)
                .exceptionallyCompose(failure -> CompletionCause.of(failure) instanceof CallFailedException call
                                && call.isRejection()
                                && call.outcome() == CallFailedException.Outcome.NOT_APPLIED
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(failure))
                .thenCompose(isDeleted -> isDeleted ? CompletableFuture.completedFuture(true) : delete());
    }

    private Operation[] deletions() {
        return keys.stream().map(Delete::key).toArray(Operation[]::new);
    }

    private static boolean hasDeleted(TxnResult result, int index) {
        return ((DeleteResult) result.results().get(index)).deleted() > 0;
    }

    // GONE

    private void onDeleted() {
        move(State.ENTERING, State.RELEASING, State.GONE);
        siblings.remove(this);
        gone.complete(null);
    }

    synchronized State state() {
        return state;
    }

    ContenderQueue queue() {
        return queue;
    }

    WaitLimit limit() {
        return limit;
    }

    /** Returns the thread whose blocking call has acquired the position. */
    Optional<Thread> owner() {
        return owner;
    }

    /** Names the thread that works under a position that was acquired in the background. */
    public void setOwner(Thread thread) {
        owner = Optional.of(thread);
    }

    public Session session() {
        return queue.session();
    }

    public KeepAliveLease lease() {
        return lease;
    }

    /** Returns one key for each key prefix of the queue. */
    public List<String> keys() {
        return keys;
    }

    /** Returns the key without which the position is lost. */
    public String key() {
        return key;
    }

    /** Returns the create revision of the keys, which is a fencing token, or 0 until it is known. */
    public long revision() {
        return revision;
    }
}
