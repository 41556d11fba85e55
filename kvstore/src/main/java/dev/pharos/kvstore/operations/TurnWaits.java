package dev.pharos.kvstore.operations;

import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.ChangeBatchListener;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.operations.KvOperations.Freshness;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The contenders for locks and elections that wait on this member until their key is the oldest of its queue.
 * Thread-safe.
 *
 * <p>A wait sleeps until its own key or that of its predecessor changes. It knows both by the positions of their newest
 * records, which each event names as its {@linkplain Event#previous previous} one; so it holds no key of somebody else.
 * The apply thread hands a lock over itself, as far as that is quick, and leaves the rest to the waits' workers.
 */
public final class TurnWaits implements ChangeBatchListener {
    /** A look reads the whole queue from the index, and may copy each key. */
    private static final int MAX_KEYS_OF_QUICK_LOOK = 256;

    private static final int MAX_BYTES_OF_QUICK_LOOK = 64 * 1024;

    /** One change may wake any number of waits. */
    private static final int MAX_QUICK_LOOKS_PER_BATCH = 16;

    private static final long BUSY_MILLIS = 100;

    /**
     * A key in a queue. The same key with another create revision belongs to another contender.
     *
     * @param isInQueue says which keys of the range the contender waits for
     */
    public record Contender(KeyRange queue, Predicate<Bytes> isInQueue, Bytes key, long createRevision) {}

    /** Guarded by {@code this}. */
    private final Map<SubRevision, Set<Wait>> sleeping = new HashMap<>();

    private volatile boolean isStopped;

    /**
     * Waits for a contender's turn; cancel the future to give up. It doesn't check permissions.
     *
     * @param freshness of the read that shows the key as the oldest
     * @param worker runs what would hold up the apply thread or an event loop
     * @return the revision at which the key was the oldest; fails with LOCK_SESSION_EXPIRED if the key is deleted
     */
    public CompletableFuture<Long> await(KvOperations kv, Contender contender, Freshness freshness, Executor worker) {
        Wait wait = new Wait(kv, contender, freshness, worker);
        CompletableFuture<?> unused = wait.turn.whenComplete((revision, failure) -> tryWake(wait));
        wait.guarded(wait::check);
        return wait.turn;
    }

    @Override
    public void published(ChangeBatch batch) {
        List<Set<Wait>> crowds = new ArrayList<>(0);
        int looksLeft = MAX_QUICK_LOOKS_PER_BATCH;
        for (Set<Wait> waits : takeSleepersOn(batch.events())) {
            if (waits.size() > looksLeft) {
                crowds.add(waits);
                continue;
            }
            looksLeft -= waits.size();
            for (Wait wait : waits) {
                if (tryWake(wait)) {
                    wait.guarded(wait::check);
                }
            }
        }
        if (!crowds.isEmpty()) {
            // Even passing them to their workers would take the apply thread too long.
            ForkJoinPool.commonPool().execute(() -> crowds.forEach(this::wakeOnWorkers));
        }
    }

    private void wakeOnWorkers(Collection<Wait> waits) {
        for (Wait wait : waits) {
            if (tryWake(wait)) {
                wait.onWorker(wait::check);
            }
        }
    }

    @Override
    public void restored(long revision) {
        wakeOnWorkers(allSleepers());
    }

    /** Ends all waits with STOPPED, also later ones. */
    public void stop() {
        isStopped = true;
        allSleepers().forEach(wait -> wait.fail(EtcdError.STOPPED));
    }

    /** The caller owns the sets, and must try to wake their waits. */
    private synchronized List<Set<Wait>> takeSleepersOn(List<Event> changes) {
        List<Set<Wait>> taken = new ArrayList<>(0);
        for (int index = 0; index < changes.size() && !sleeping.isEmpty(); index++) {
            Set<Wait> waits = sleeping.remove(changes.get(index).previous());
            if (waits != null) {
                taken.add(waits);
            }
        }
        return taken;
    }

    private synchronized List<Wait> allSleepers() {
        return sleeping.values().stream().flatMap(Set::stream).distinct().toList();
    }

    private synchronized void sleep(Wait wait, List<SubRevision> records) {
        if (!wait.turn.isDone()) {
            wait.records = records;
            for (SubRevision record : records) {
                sleeping.computeIfAbsent(record, none -> new HashSet<>(2)).add(wait);
            }
        }
    }

    /** Returns whether the wait was sleeping. The caller is then the only one that may go on with it. */
    private synchronized boolean tryWake(Wait wait) {
        List<SubRevision> records = wait.records;
        wait.records = List.of();
        for (SubRevision record : records) {
            Set<Wait> waits = sleeping.get(record);
            if (waits != null && waits.remove(wait) && waits.isEmpty()) {
                sleeping.remove(record);
            }
        }
        return !records.isEmpty();
    }

    private static SubRevision newestRecord(IndexEntry entry) {
        return new SubRevision(entry.modifiedRevision(), entry.modifiedSub());
    }

    private final class Wait {
        private final KvOperations kv;
        private final Contender contender;
        private final Freshness freshness;
        private final Executor worker;
        private final CompletableFuture<Long> turn = new CompletableFuture<>();

        /** Empty unless the wait sleeps. Guarded by the outer object. */
        private List<SubRevision> records = List.of();

        Wait(KvOperations kv, Contender contender, Freshness freshness, Executor worker) {
            this.kv = kv;
            this.contender = contender;
            this.freshness = freshness;
            this.worker = worker;
        }

        /** A wait that neither sleeps nor ends would block its lock. */
        void guarded(Runnable step) {
            try {
                step.run();
            } catch (RuntimeException failure) {
                turn.completeExceptionally(failure);
            }
        }

        void check() {
            ReadView view = kv.view();
            KeyRange queue = contender.queue();
            if (view.count(queue) <= MAX_KEYS_OF_QUICK_LOOK
                    && view.pairBytes(queue, 0)
                                    + queue.key().length()
                                    + contender.key().length()
                            <= MAX_BYTES_OF_QUICK_LOOK) {
                look(view, Freshness.SERIALIZABLE);
            } else {
                onWorker(() -> look(kv.view(), Freshness.SERIALIZABLE));
            }
        }

        private void look(ReadView view, Freshness read) {
            IndexEntry own = view.entry(contender.key());
            if (view.revision() < contender.createRevision() && read == Freshness.SERIALIZABLE) {
                // The key was written through another member, and this one lags.
                lookWhenCurrent();
                return;
            }
            if (own == null || !own.isLive() || own.createRevision() != contender.createRevision()) {
                fail(EtcdError.LOCK_SESSION_EXPIRED);
                return;
            }
            IndexEntry predecessor = predecessor(view);
            if (predecessor != null) {
                sleepOn(own, predecessor);
            } else if (freshness == Freshness.LINEARIZABLE && read != freshness) {
                lookWhenCurrent();
            } else {
                turn.complete(view.revision());
            }
        }

        private void lookWhenCurrent() {
            CompletableFuture<?> unused = kv.awaitFreshness(Freshness.LINEARIZABLE)
                    .whenComplete((fresh, failure) -> {
                        if (failure == null) {
                            onWorker(() -> look(kv.view(), Freshness.LINEARIZABLE));
                        } else {
                            turn.completeExceptionally(CompletionCause.of(failure));
                        }
                    });
        }

        private @Nullable IndexEntry predecessor(ReadView view) {
            IndexEntry found = null;
            IndexCursor keys = view.cursor(contender.queue());
            while (keys.nextLive()) {
                long created = keys.createRevision();
                if (created < contender.createRevision()
                        && (found == null || created > found.createRevision())
                        && contender.isInQueue().test(keys.key())) {
                    found = keys.entry();
                }
            }
            return found;
        }

        /** A change is in the store's view before it is published here, so it is seen in one way or the other. */
        private void sleepOn(IndexEntry own, IndexEntry predecessor) {
            sleep(this, List.of(newestRecord(own), newestRecord(predecessor)));
            ReadView now = kv.member().store().view();
            if (isStopped) {
                fail(EtcdError.STOPPED);
            } else if ((hasChanged(own, now) || hasChanged(predecessor, now)) && tryWake(this)) {
                onWorker(this::check);
            }
        }

        private boolean hasChanged(IndexEntry entry, ReadView now) {
            IndexEntry current = now.entry(entry.key());
            return current == null || current.modifiedRevision() != entry.modifiedRevision();
        }

        void onWorker(Runnable step) {
            if (turn.isDone()) {
                return;
            }
            try {
                worker.execute(() -> guarded(step));
            } catch (RejectedExecutionException busyOrStopped) {
                if (isStopped) {
                    fail(EtcdError.STOPPED);
                }
                CompletableFuture.delayedExecutor(BUSY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(() -> onWorker(step));
            }
        }

        void fail(EtcdError error) {
            turn.completeExceptionally(new RequestRejectedException(error));
        }
    }
}
