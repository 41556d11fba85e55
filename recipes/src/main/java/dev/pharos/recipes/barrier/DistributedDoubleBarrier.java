package dev.pharos.recipes.barrier;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.LeaseState;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.internal.retry.Timeouts;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.internal.DurationText;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A distributed double barrier, which lets a group of processes start and finish together. {@code enter} returns when
 * the group is complete, and {@code leave} returns when all participants have left. It works like Apache Curator's
 * recipe of the same name.
 *
 * <pre>{@code
 * DistributedDoubleBarrier step = DistributedDoubleBarrier.of(session, "app/step", 5);
 * if (step.enter(ONE_MINUTE)) {
 *     work();
 *     step.leave(ONE_HOUR);
 * }
 * }</pre>
 *
 * <p><b>Guarantee.</b> When {@code enter} succeeds, exactly the agreed number of participants were present at the same
 * moment. A participant that arrives while a group is inside waits for the next group.
 *
 * <p><b>Limits.</b> Participants are bound to their sessions. A participant that crashes is removed about one TTL after
 * its last lease renewal. The other participants continue without it, and do not wait for it when they leave. All
 * participants must use the same group size.
 *
 * <p>Go applications can participate through etcd's recipe, which returns an error where this class waits for the next
 * group. Each instance represents one participant. This class is thread-safe.
 */
public final class DistributedDoubleBarrier {
    private final BarrierGroup group;

    /** Set from the start of {@code enter} until the end of {@code leave}. */
    @GuardedBy("this")
    private @Nullable BarrierEntry current;

    /** The revision at which the barrier opened, while this participant is inside. */
    @GuardedBy("this")
    private @Nullable Long openedAt;

    private DistributedDoubleBarrier(BarrierGroup group) {
        this.group = group;
    }

    /**
     * Creates one participant.
     *
     * @param size the number of participants in a group
     */
    public static DistributedDoubleBarrier of(Session session, String key, int size) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("the key of a barrier must not be empty");
        }
        if (size < 1) {
            throw new IllegalArgumentException("the size of a group must be at least 1, not " + size);
        }
        return new DistributedDoubleBarrier(new BarrierGroup(session, key, size));
    }

    /**
     * Enters the barrier, and waits until the group is complete.
     *
     * @return false if the timeout elapsed, in which case this participant has left the barrier again
     * @throws SessionLostException if the session obtains no lease within the timeout, or loses its lease while waiting
     * @throws CallFailedException if no server responds within the timeout
     */
    public boolean enter(Duration timeout) throws InterruptedException {
        long nanos = Timeouts.toNanos(timeout);
        if (group.session().state() == LeaseState.LOST) {
            // A new session gets its first lease, however short the timeout is.
            Futures.awaitInterruptibly(group.session().tryLeaseAsync().exceptionally(failure -> null));
        }
        BarrierEntry entry = begin();
        try {
            Optional<Long> opened = Futures.awaitInterruptibly(entry.opened()
                    .thenApply(Optional::of)
                    .completeOnTimeout(Optional.empty(), nanos, TimeUnit.NANOSECONDS));
            Optional<Long> entered =
                    opened.isPresent() ? opened : Futures.awaitInterruptibly(entry.leaveIfIncomplete());
            entered.ifPresentOrElse(revision -> setInside(entry, revision), () -> setOutside(entry));
            if (entry.participant().isEmpty()) {
                throw noLeaseException(timeout);
            }
            return entered.isPresent();
        } catch (InterruptedException | RuntimeException failure) {
            entry.cancel();
            setOutside(entry);
            throw failure;
        }
    }

    /** Returns the reason why the session has no lease. Throws instead if no server can be reached. */
    private SessionLostException noLeaseException(Duration timeout) {
        String context = "the barrier " + group.key() + " was not entered within " + DurationText.of(timeout);
        Timeouts.requireReachable(group.session().client(), Bytes.fromUtf8(group.readyKey()), context);
        return InternalSessions.withContext(InternalSessions.noLeaseException(group.session()), context);
    }

    /** Asynchronous variant of {@link #enter}. Cancelling the future leaves the barrier. */
    public CompletableFuture<Void> enterAsync() {
        BarrierEntry entry = begin();
        CompletableFuture<Void> entered = new CompletableFuture<>();
        whenDone(entry.opened(), (opened, failure) -> {
            if (failure != null) {
                entered.completeExceptionally(failure);
                return;
            }
            setInside(entry, opened);
            entered.complete(null);
        });
        whenDone(entered, (nothing, failure) -> {
            if (failure != null) {
                entry.cancel();
                setOutside(entry);
            }
        });
        return entered;
    }

    private synchronized BarrierEntry begin() {
        if (current != null) {
            throw new IllegalStateException(
                    "this participant has already entered the barrier " + group.key() + "; call leave first");
        }
        BarrierEntry entry = BarrierEntry.start(group);
        current = entry;
        return entry;
    }

    private synchronized void setInside(BarrierEntry entry, long opened) {
        if (current == entry) {
            openedAt = opened;
        }
    }

    private synchronized void setOutside(BarrierEntry entry) {
        if (current == entry) {
            current = null;
            openedAt = null;
        }
    }

    /**
     * Leaves the barrier, and waits until all participants have left.
     *
     * @return false if the timeout elapsed. This participant has left in either case
     * @throws IllegalStateException if this participant is not inside the barrier
     */
    public boolean leave(Duration timeout) throws InterruptedException {
        boolean haveAllLeft = Timeouts.await(timeout, this::leaveAsync);
        if (!haveAllLeft) {
            String context = "the barrier " + group.key() + " was not left within " + DurationText.of(timeout);
            Timeouts.requireReachable(group.session().client(), Bytes.fromUtf8(group.readyKey()), context);
        }
        return haveAllLeft;
    }

    /**
     * Asynchronous variant of {@link #leave}. If the future is cancelled, this participant has left, but doesn't wait
     * for the others.
     */
    public synchronized CompletableFuture<Void> leaveAsync() {
        BarrierEntry entry = current;
        Long opened = openedAt;
        if (entry == null || opened == null) {
            throw new IllegalStateException("this participant is not inside the barrier " + group.key());
        }
        openedAt = null;
        CompletableFuture<Void> exited = new BarrierExit(entry.self(), opened).start();
        whenDone(exited, (ignored, failure) -> setOutside(entry));
        return exited;
    }

    @Override
    public synchronized String toString() {
        return "DistributedDoubleBarrier[" + group.key() + ", " + (openedAt != null ? "inside" : "outside") + "]";
    }

    /**
     * Leaves a double barrier. The first participant stays until all others have left, and they wait for it. One step
     * is under way at a time.
     */
    private final class BarrierExit {
        private final BarrierParticipant self;
        private final long opened;
        private final AsyncStepRunner<Void> runner = new AsyncStepRunner<>();

        /** @param opened revision at which the barrier opened */
        BarrierExit(BarrierParticipant self, long opened) {
            this.self = self;
            this.opened = opened;
        }

        /** Returns the future of {@link #leaveAsync}. */
        CompletableFuture<Void> start() {
            readParticipants();
            whenDone(runner.result(), (ignored, failure) -> {
                if (failure != null) {
                    detach(runner.writesDone().thenCompose(done -> self.leave()));
                }
            });
            return runner.result();
        }

        /** Participants of the next group aren't included. */
        private void readParticipants() {
            Txn request = Txn.of(group.firstUpTo(opened), group.lastUpTo(opened));
            runner.await(
                    self.commitWithRetries(request),
                    response -> response.get(0)
                            .first()
                            .ifPresentOrElse(
                                    first -> evaluate(
                                            first, response.get(1).keyValues().get(0)),
                                    () -> runner.result().complete(null)));
        }

        private void evaluate(KeyValue first, KeyValue last) {
            if (!isOwn(first)) {
                runner.write(self::leave, left -> awaitDeletion(first));
            } else if (!isOwn(last)) {
                awaitDeletion(last);
            } else {
                runner.write(this::cleanUp, done -> runner.result().complete(null));
            }
        }

        private boolean isOwn(KeyValue participant) {
            return participant.key().equals(Bytes.fromUtf8(self.key()));
        }

        private void awaitDeletion(KeyValue participant) {
            runner.await(group.awaitDeletion(participant), left -> readParticipants());
        }

        private CompletableFuture<TxnResult> cleanUp() {
            Compare isStillOurs = Compare.modRevision(Bytes.fromUtf8(group.readyKey()), Operator.EQUAL, opened);
            return self.commitWithRetries(Txn.when(isStillOurs)
                    .then(Delete.key(self.key()), Delete.key(group.readyKey()))
                    .otherwise(Delete.key(self.key())));
        }
    }
}
