package dev.pharos.recipes.session;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.BackgroundTasks;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseLossReason;
import dev.pharos.client.lease.LeaseState;
import dev.pharos.client.model.Subscription;
import dev.pharos.client.watch.InternalWatchers;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.recipes.internal.retry.WriteFence;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A key that is bound to a session and is recreated when necessary, so that it exists while this process runs.
 *
 * <p><b>Guarantee.</b> While the session has a lease and the cluster is reachable, the key exists with the latest
 * value. The key is written again after a lost lease is replaced, and after another client deletes the key. A key that
 * another client owns is never overwritten, except by {@link #takeOver}. After {@link #close}, a request that was
 * delayed in the network cannot recreate the key.
 *
 * <p><b>Limits.</b> With a session from {@link Session#open}, the key is permanently gone when the lease is lost.
 *
 * <p>This class is thread-safe. At most one write is in flight at a time.
 */
public final class PersistentKey implements AutoCloseable {

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final Session session;
    private final Client client;

    private final OwnWriteTracker tracker;

    private final WriteFence fence;
    private final Executor callbacks;
    private final List<Consumer<PersistentKeyState>> listeners = new CopyOnWriteArrayList<>();

    /** Completes when nothing is left to write: the key was closed and deleted, or the session has ended. */
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private final Watcher watcher;
    private final Subscription leaseSubscription;
    private final BackgroundTasks.Task task;

    /** The backoff after a failed write; ends at once when there is something new to write. */
    @GuardedBy("this")
    private CompletableFuture<Void> delay = CompletableFuture.completedFuture(null);

    @GuardedBy("this")
    private Bytes value;

    @GuardedBy("this")
    private @Nullable KeepAliveLease lease;

    /** The lease that was lost while the key was present, if nothing else has happened to it since; otherwise 0. */
    @GuardedBy("this")
    private long presentWith;

    /** Whether a write, or the backoff after one, is under way. */
    @GuardedBy("this")
    private boolean writing;

    private volatile Runnable rejectionListener = () -> {};

    @GuardedBy("this")
    private boolean hasSnapshot;

    /** The revision of the last change that the watch has reported. */
    @GuardedBy("this")
    private long watchedRevision;

    @GuardedBy("this")
    private boolean needsDeletion;

    @GuardedBy("this")
    private PersistentKeyState state = PersistentKeyState.PENDING;

    @GuardedBy("this")
    private CompletableFuture<Long> written = new CompletableFuture<>();

    private PersistentKey(Session session, OwnWriteTracker tracker, Bytes value, String fencePrefix) {
        this.session = session;
        this.client = session.client();
        this.tracker = tracker;
        this.task = InternalClients.background(client).newTask(() -> "the write of " + tracker.key.toUtf8());
        detach(released.thenRun(task::close));
        this.fence = session.newFence(fencePrefix);
        this.value = value;
        this.callbacks = InternalClients.dispatcher(client).serialExecutor();
        this.watcher = client.watchAsync(WatchOptions.key(tracker.key).withInitialState(), new WatchListener() {
            @Override
            public void onEvents(WatchBatch batch) {
                onBatch(batch);
            }

            @Override
            public void onResumed() {
                verify();
            }
        });
        this.leaseSubscription = session.addListener(new SessionListener() {
            @Override
            public void onLeaseGranted(KeepAliveLease granted) {
                setLease(granted);
            }

            @Override
            public void onLeaseLost(KeepAliveLease lost, LeaseLossReason reason) {
                setLease(null);
            }

            @Override
            public void onRequestFailed() {
                rejectionListener.run();
            }

            @Override
            public void onSessionEnded() {
                endSession();
            }
        });
        InternalWatchers.whenCreated(watcher, () -> runSoon(this::verifyUnlessWatched));
    }

    /** Starts maintaining the key, without waiting for the first write; see {@link #whenPresent}. */
    public static PersistentKey start(Session session, String key, String value) {
        return start(session, Bytes.fromUtf8(key), Bytes.fromUtf8(value));
    }

    /** Starts maintaining the key, without waiting for the first write; see {@link #whenPresent}. */
    public static PersistentKey start(Session session, Bytes key, Bytes value) {
        return new PersistentKey(
                session,
                new OwnWriteTracker(key, false),
                value,
                WriteFence.ownerOf(session.client()).fencePrefix());
    }

    /**
     * Starts maintaining the key, and overwrites it even if another client owns it. The previous owner then stops
     * writing the key.
     */
    public static PersistentKey takeOver(Session session, Bytes key, Bytes value) {
        return new PersistentKey(
                session,
                new OwnWriteTracker(key, true),
                value,
                WriteFence.ownerOf(session.client()).fencePrefix());
    }

    /** Starts maintaining the key, with a fence key under the given prefix. */
    static PersistentKey start(Session session, Bytes key, Bytes value, boolean takesOver, String fencePrefix) {
        return new PersistentKey(session, new OwnWriteTracker(key, takesOver), value, fencePrefix);
    }

    /**
     * Makes further writes respect another owner, even if the takeover has not been confirmed. A request that has
     * already been passed to the client is not affected.
     */
    synchronized void cancelTakeOver() {
        tracker.takesOver = false;
    }

    /** Returns whether a write of the key has ever been started. It may have taken effect without a response. */
    synchronized boolean mayHaveBeenWritten() {
        return tracker.mayHaveWritten();
    }

    public void update(String newValue) {
        update(Bytes.fromUtf8(newValue));
    }

    /** Changes the value in the background. If updates arrive in quick succession, all but the last may be skipped. */
    public synchronized void update(Bytes newValue) {
        if (state == PersistentKeyState.CLOSED) {
            throw new IllegalStateException("cannot update the key " + tracker.key + ", because it is closed");
        }
        value = newValue;
        rewrite(PersistentKeyState.PENDING);
    }

    public synchronized PersistentKeyState state() {
        checkLease();
        return state;
    }

    /**
     * Returns a future that completes when the current value is written, with the revision of that write. The future
     * fails if the key is closed or the session has ended.
     */
    public synchronized CompletableFuture<Long> whenPresent() {
        checkLease();
        return written.copy();
    }

    /**
     * Returns the reason if the servers reject the write or the lease request, for example because a permission is
     * missing or the store is full. In that case, the key may be missing or have an older value. The request is retried
     * every few seconds.
     */
    public synchronized Optional<String> rejection() {
        return lease == null
                ? session.rejection()
                : task.rejection().map(Throwable::getMessage).filter(reason -> state == PersistentKeyState.PENDING);
    }

    /** Sets a listener that runs on a callback thread when {@link #rejection} may have changed. */
    void onRejectionChange(Runnable listener) {
        rejectionListener = listener;
    }

    /** The lease may already report its loss before the listener is called. */
    @GuardedBy("this")
    private void checkLease() {
        if (lease != null && lease.state() == LeaseState.LOST) {
            setLease(null);
        }
    }

    /** Calls the listener with each new state, one call at a time, on callback threads. */
    public Subscription addListener(Consumer<PersistentKeyState> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    private synchronized void setLease(@Nullable KeepAliveLease newest) {
        lease = newest;
        if (state == PersistentKeyState.CLOSED) {
            writeNow();
        } else if (newest != null && newest.id() == presentWith) {
            presentWith = 0;
            setState(PersistentKeyState.PRESENT);
            written.complete(tracker.writtenAt);
        } else if (newest != null) {
            rewrite(PersistentKeyState.PENDING);
        } else if (state == PersistentKeyState.PRESENT) {
            rewrite(PersistentKeyState.PENDING);
            presentWith = tracker.writtenWith;
        }
    }

    private synchronized void endSession() {
        setLease(null);
        released.complete(null);
        written.completeExceptionally(new SessionLostException("the session has ended"));
    }

    @GuardedBy("this")
    private void rewrite(PersistentKeyState next) {
        presentWith = 0;
        if (state == PersistentKeyState.CLOSED || released.isDone()) {
            return;
        }
        if (written.isDone()) {
            written = new CompletableFuture<>();
        }
        setState(next);
        writeNow();
    }

    @GuardedBy("this")
    private void setState(PersistentKeyState next) {
        if (state != next) {
            state = next;
            listeners.forEach(listener -> callbacks.execute(() -> listener.accept(next)));
        }
    }

    /** A new write may succeed although the last one failed. */
    @GuardedBy("this")
    private void writeNow() {
        delay.complete(null);
        write();
    }

    /** Writes the key if it should exist and doesn't, or deletes it after close. */
    @GuardedBy("this")
    private void write() {
        KeepAliveLease current = lease;
        if (writing || current == null || released.isDone()) {
            return;
        }
        if (state == PersistentKeyState.PENDING) {
            Bytes next = value;
            commit(current, tracker.put(next, current.id()), result -> onWritten(next, current, result));
        } else if (needsDeletion) {
            needsDeletion = false;
            commit(current, tracker.delete(), result -> released.complete(null));
        }
    }

    @GuardedBy("this")
    private void commit(KeepAliveLease current, Function<Compare[], Txn> txn, Consumer<TxnResult> then) {
        writing = true;
        whenDone(InternalClients.dispatcher(client).dispatch(fence.send(current.id(), txn)), (result, failure) -> {
            synchronized (this) {
                boolean wasRejected = task.rejection().isPresent();
                if (failure == null) {
                    task.succeeded();
                    then.accept(result);
                    writeNext();
                } else {
                    needsDeletion = state == PersistentKeyState.CLOSED;
                    delay = task.retryAfter(failure);
                    detach(delay.thenRunAsync(
                            this::writeNext, InternalClients.dispatcher(client).serialExecutor()));
                }
                if (wasRejected != task.rejection().isPresent()) {
                    callbacks.execute(() -> rejectionListener.run());
                }
            }
        });
    }

    private synchronized void writeNext() {
        writing = false;
        write();
    }

    private synchronized void onWritten(Bytes newValue, KeepAliveLease usedLease, TxnResult result) {
        boolean isOwn = OwnWriteTracker.hasWritten(result);
        if (isOwn) {
            tracker.recordWrite(usedLease.id(), result.revision());
        }
        if (state == PersistentKeyState.CLOSED || usedLease != lease || tracker.isOutdated(result.revision())) {
            return;
        }
        if (!isOwn) {
            setState(PersistentKeyState.OWNED_BY_OTHER);
        } else if (newValue.equals(value)) {
            setState(PersistentKeyState.PRESENT);
            written.complete(result.revision());
        } else {
            setState(PersistentKeyState.PENDING);
        }
    }

    /** A watch that begins after a restore is never resumed, and never reports the write that the restore has lost. */
    private synchronized void verifyUnlessWatched() {
        if (watchedRevision < tracker.writtenAt) {
            verify();
        }
    }

    private void runSoon(Runnable step) {
        CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, callbacks).execute(step);
    }

    /** The cluster may have been restored from a backup that has the lease, but not the last write. */
    private synchronized void verify() {
        long writtenAt = tracker.writtenAt;
        if (writtenAt == 0 || state == PersistentKeyState.CLOSED || released.isDone()) {
            return;
        }
        whenDone(client.kv().async().get(Get.key(tracker.key).keysOnly()), (found, failure) -> {
            if (failure == null) {
                if (found.first()
                        .filter(pair -> pair.modRevision() >= writtenAt)
                        .isEmpty()) {
                    onRestored();
                }
            } else if (!BackgroundTasks.isClientClosed(failure)) {
                runSoon(this::verify);
            }
        });
    }

    private synchronized void onRestored() {
        tracker.forgetRevisions();
        rewrite(PersistentKeyState.PENDING);
    }

    private synchronized void onBatch(WatchBatch batch) {
        if (batch.origin() == Origin.SNAPSHOT && hasSnapshot) {
            onRestored();
        }
        hasSnapshot |= batch.origin() == Origin.SNAPSHOT;
        if (batch.origin() == Origin.SNAPSHOT
                && batch.events().isEmpty()
                && tracker.recordForeignWrite(batch.revision())) {
            rewrite(PersistentKeyState.PENDING);
        }
        for (WatchEvent event : batch.events()) {
            watchedRevision = event.keyValue().modRevision();
            boolean isOwn = event.isPut() && tracker.isOwnLease(event.keyValue().lease());
            if (isOwn) {
                // The takeover has happened, even if its response is lost.
                cancelTakeOver();
            }
            boolean isNewest =
                    isOwn && event.keyValue().value().equals(value) && state != PersistentKeyState.OWNED_BY_OTHER;
            if (!isNewest && tracker.recordForeignWrite(event.keyValue().modRevision())) {
                // The event may be older than a write in flight, whose response will show the owner.
                rewrite(
                        event.isPut() && !isOwn && !writing
                                ? PersistentKeyState.OWNED_BY_OTHER
                                : PersistentKeyState.PENDING);
            }
        }
    }

    /**
     * Deletes the key if this instance owns it, and waits up to two seconds for the deletion. If no server is
     * reachable, the deletion continues in the background. At the latest, the key disappears when its lease expires.
     */
    @Override
    public void close() {
        startClosing();
        if (hasLease()) {
            Futures.awaitCompletion(released, CLOSE_TIMEOUT);
        }
    }

    private synchronized boolean hasLease() {
        return lease != null;
    }

    /**
     * Asynchronous variant of {@link #close}. The future completes when the key is deleted or the session has ended.
     * Until then, do not start another {@code PersistentKey} for the same key with the same session.
     */
    public CompletableFuture<Void> closeAsync() {
        startClosing();
        return InternalClients.dispatcher(client).dispatch(released.copy());
    }

    private synchronized void startClosing() {
        if (state == PersistentKeyState.CLOSED) {
            return;
        }
        setState(PersistentKeyState.CLOSED);
        session.onKeyClosed();
        written.completeExceptionally(new IllegalStateException("the key is closed"));
        needsDeletion = true;
        watcher.close();
        detach(released.thenRun(leaseSubscription::close));
        // A lost lease may be resumed, so a key that was written with it is deleted when there is a lease again.
        if (lease == null && !tracker.mayHaveWritten()) {
            released.complete(null);
        }
        writeNow();
    }

    @Override
    public String toString() {
        return "PersistentKey[" + tracker.key + ", " + state() + "]";
    }

    /**
     * Distinguishes this process's writes of one key from those of other clients by their leases, because the response
     * to a write may be lost, and an old lease may still exist while a new one is in use. Not thread-safe.
     */
    private static final class OwnWriteTracker {
        private final Bytes key;

        /**
         * The leases with which this process may have written the key: every lease used since the last confirmed
         * write.
         */
        private final Set<Long> leases = new TreeSet<>();

        /** Whether the next write overwrites the value of another owner. The fence reads it on any thread. */
        private volatile boolean takesOver;

        /** The revision of the last confirmed write; 0 before. */
        private long writtenAt;

        /** The lease of the last confirmed write. */
        private long writtenWith;

        /** The revision of the last known deletion, or write by another client. */
        private long overwrittenAt;

        /** @throws IllegalArgumentException if the key is empty */
        OwnWriteTracker(Bytes key, boolean takesOver) {
            if (key.isEmpty()) {
                throw new IllegalArgumentException("the key must not be empty");
            }
            this.key = key;
            this.takesOver = takesOver;
        }

        /** Writes the key, unless another client owns it. */
        Function<Compare[], Txn> put(Bytes value, long lease) {
            leases.add(lease);
            Put put = Put.of(key, value).withLease(lease);
            List<Long> own = List.copyOf(leases);
            return fence -> takesOver
                    ? Txn.of(put)
                    : Txn.when(Compare.absent(key)).then(put).otherwise(ifBoundTo(own, fence, put));
        }

        /** Deletes the key if this process owns it. */
        Function<Compare[], Txn> delete() {
            List<Long> own = List.copyOf(leases);
            return fence -> ifBoundTo(own, fence, Delete.key(key));
        }

        private Txn ifBoundTo(List<Long> own, Compare[] fence, Operation write) {
            Txn branches = Txn.when();
            for (long lease : own) {
                branches = Txn.when(Compare.lease(key, Operator.EQUAL, lease))
                        .and(fence)
                        .then(write)
                        .otherwise(branches);
            }
            return branches;
        }

        /**
         * Whether the transaction wrote the key, in whichever of its branches. The last branch is empty and writes
         * nothing.
         */
        static boolean hasWritten(TxnResult result) {
            TxnResult branch = result;
            while (!branch.succeeded()) {
                branch = branch.txn(0);
            }
            return !branch.results().isEmpty();
        }

        /** Records a confirmed write. */
        void recordWrite(long lease, long revision) {
            takesOver = false;
            writtenAt = revision;
            writtenWith = lease;
            leases.removeIf(earlier -> earlier != lease);
        }

        boolean mayHaveWritten() {
            return !leases.isEmpty();
        }

        /** Called when the store's revisions have gone back. */
        void forgetRevisions() {
            writtenAt = Math.min(writtenAt, 1);
            overwrittenAt = 0;
        }

        /** Whether a deletion, or a write by another client, is known that a response at this revision lacks. */
        boolean isOutdated(long revision) {
            return revision < overwrittenAt;
        }

        /** Records a deletion, or a write by another client. Returns whether it came after the last confirmed write. */
        boolean recordForeignWrite(long revision) {
            overwrittenAt = Math.max(overwrittenAt, revision);
            return revision > writtenAt;
        }

        boolean isOwnLease(long lease) {
            return leases.contains(lease);
        }
    }
}
