package dev.pharos.kvstore.mvcc;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendClosedException;
import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.BackendSnapshot;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowBatch;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.MvccStore.CompactionListener;
import dev.pharos.kvstore.mvcc.MvccStore.StoreOptions;
import dev.pharos.kvstore.mvcc.MvccStore.StoreRevisions;
import dev.pharos.raft.check.Invariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes compactions one after the other on its own thread. It can be killed at any time: removals and the progress
 * are written in the same batch, and removing a record twice does no harm.
 */
final class Compactor implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Compactor.class.getName());

    /** If more compactions are waiting, a new one is merged with the last one. */
    private static final int MAX_WAITING = 16;

    /** How often the compactor checks whether the queue has room for dead keys that did not fit earlier. */
    private static final long MISSED_PAUSE_MILLIS = 20;

    /** What compactions change besides the rows. */
    record CompactorContext(
            StoreSizeTracker sizeTracker, DeadKeyQueue keyQueue, CompactionHashes hashes, Supplier<ReadView> views) {}

    /** @param waiters the callers that wait for this compaction, or for one that was merged into it */
    private record CompactionJob(long revision, long previousRevision, List<CompletableFuture<Void>> waiters) {
        void complete() {
            waiters.forEach(waiter -> waiter.complete(null));
        }

        void fail(Throwable reason) {
            waiters.forEach(waiter -> waiter.completeExceptionally(reason));
        }
    }

    private final Backend backend;
    private final StoreOptions options;
    private final CompactorContext context;
    private final Runnable afterBatch;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final Thread thread = new Thread(this::run, "kvstore-compactor");

    private volatile CompactionListener listener = CompactionListener.NONE;

    @GuardedBy("itself")
    private final Deque<CompactionJob> waiting = new ArrayDeque<>();

    /** Set when the thread has ended. */
    @GuardedBy("waiting")
    private @Nullable Throwable endedBy;

    /** Compactions that are staged but not published. Owned by the apply thread. */
    private final Deque<CompactionJob> prepared = new ArrayDeque<>();

    /** Owned by the apply thread. */
    private long newestRevision;

    /** Written by the compactor's thread. */
    private volatile long finishedRevision;

    Compactor(
            Backend backend,
            StoreOptions options,
            CompactorContext context,
            StoreRevisions revisions,
            Runnable afterBatch) {
        this.backend = backend;
        this.options = options;
        this.context = context;
        this.afterBatch = afterBatch;
        this.newestRevision = revisions.compactRevision();
        this.finishedRevision = revisions.finishedRevision();
        thread.setDaemon(true);
    }

    void setListener(CompactionListener newListener) {
        listener = newListener;
    }

    void start() {
        if (finishedRevision < newestRevision) {
            synchronized (waiting) {
                waiting.add(new CompactionJob(newestRevision, finishedRevision, List.of()));
            }
        }
        thread.start();
    }

    /** Returns the last compaction whose records are removed. */
    long finishedRevision() {
        return finishedRevision;
    }

    /** Completes if the compactor fails; the member must then stop. */
    CompletableFuture<Throwable> failure() {
        return failure;
    }

    /** Prepares a compaction, which starts with the next {@link #release}. Called on the apply thread. */
    CompletableFuture<Void> prepare(long revision) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        prepared.add(new CompactionJob(revision, newestRevision, List.of(done)));
        newestRevision = revision;
        if (context.hashes().isEnabled()) {
            context.hashes().expect(revision);
        }
        return done;
    }

    /** Starts the prepared compactions, once they are recorded and visible to readers. Called on the apply thread. */
    void release() {
        if (prepared.isEmpty()) {
            return;
        }
        synchronized (waiting) {
            for (CompactionJob job : prepared) {
                enqueue(job);
            }
            waiting.notifyAll();
        }
        prepared.clear();
    }

    @GuardedBy("waiting")
    private void enqueue(CompactionJob job) {
        if (endedBy != null) {
            job.fail(endedBy);
            return;
        }
        if (waiting.size() < MAX_WAITING) {
            waiting.add(job);
            return;
        }
        CompactionJob last = waiting.removeLast();
        context.hashes().cancel(last.revision());
        context.hashes().cancel(job.revision());
        List<CompletableFuture<Void>> waiters = new ArrayList<>(last.waiters());
        waiters.addAll(job.waiters());
        waiting.add(new CompactionJob(job.revision(), last.previousRevision(), waiters));
    }

    private void run() {
        try {
            for (CompactionJob job = take(); job != null; job = take()) {
                execute(job);
            }
            end(new CancellationException("the store is closing"));
        } catch (BackendClosedException | CancellationException | InterruptedException stopping) {
            // The remaining compactions are recorded and continue when the store is opened again.
            end(stopping);
        } catch (RuntimeException | Error failed) {
            end(failed);
            failure.complete(failed);
        }
    }

    private void end(Throwable reason) {
        context.hashes().end();
        synchronized (waiting) {
            endedBy = reason;
            waiting.forEach(job -> job.fail(reason));
            waiting.clear();
        }
    }

    private @Nullable CompactionJob take() throws InterruptedException {
        DeadKeyQueue keyQueue = context.keyQueue();
        while (true) {
            synchronized (waiting) {
                while (waiting.isEmpty() && !isClosing() && !keyQueue.canTakeMissed()) {
                    waiting.wait(keyQueue.hasMissedKeys() ? MISSED_PAUSE_MILLIS : 0);
                }
                if (isClosing() || !waiting.isEmpty()) {
                    return isClosing() ? null : waiting.poll();
                }
            }
            keyQueue.addMissedKeys(context.views().get(), finishedRevision);
        }
    }

    private boolean isClosing() {
        return closing.getCount() == 0;
    }

    private void execute(CompactionJob job) throws InterruptedException {
        try {
            if (context.hashes().isExpected(job.revision())) {
                removeAndHash(job);
            } else {
                remove(job.revision());
                job.complete();
            }
        } catch (RuntimeException | Error | InterruptedException failed) {
            job.fail(failed);
            throw failed;
        }
    }

    private void removeAndHash(CompactionJob job) throws InterruptedException {
        ReadView view = context.views().get();
        StoreRevisions before = new StoreRevisions(job.revision(), job.previousRevision(), finishedRevision);
        try (BackendSnapshot frozen = backend.snapshot()) {
            remove(job.revision());
            job.complete();
            context.hashes().complete(StoreHash.ofCompaction(frozen, view, before, this::isClosing));
        }
    }

    private void remove(long revision) throws InterruptedException {
        Invariant.check(revision > finishedRevision, "compactions must run in order", revision, finishedRevision);
        CompactionPass pass = new CompactionPass(revision);
        long startNanos = System.nanoTime();
        Failpoint.COMPACT_AFTER_COMMIT_SCHEDULED_COMPACT.hit();
        while (step(pass)) {
            Failpoint.COMPACT_AFTER_COMMIT_BATCH.hit();
            afterBatch.run();
            if (closing.await(options.compactionPause().toNanos(), TimeUnit.NANOSECONDS)) {
                throw new CancellationException("the store is closing");
            }
        }
        long beforeIndex = System.nanoTime();
        finishedRevision = revision;
        if (context.keyQueue().canTakeMissed()) {
            context.keyQueue().addMissedKeys(context.views().get(), revision);
        }
        long now = System.nanoTime();
        listener.index(now - beforeIndex);
        listener.finished(now - startNanos);
        LOG.log(System.Logger.Level.INFO, "finished scheduled compaction");
    }

    private boolean step(CompactionPass pass) {
        long before = System.nanoTime();
        boolean more = pass.step(options.compactionBatch());
        listener.batch(System.nanoTime() - before, pass.takeRemoved());
        return more;
    }

    @Override
    public void close() {
        closing.countDown();
        synchronized (waiting) {
            waiting.notifyAll();
        }
        Uninterruptibles.joinUninterruptibly(thread);
    }

    /**
     * Removes the records that one compaction makes obsolete. It only reads the changes since the previous compaction:
     * a put is removed when the record that superseded it is found, and a tombstone when it is found itself, unless it
     * is at the compact revision; then the next compaction removes it. So there is exactly one reason to remove each
     * record, and its size is counted once. Owned by the compactor's thread.
     */
    private final class CompactionPass {
        /** Limits the memory for the dead keys of one step, which matters if the keys are long. */
        private static final long MAX_DEAD_BYTES = 4 << 20;

        private static final int MAX_RECENT_PUTS = 4096;

        /** The sizes of the puts that were scanned last. Locks are superseded soon, so this saves most lookups. */
        private final Map<SubRevision, Long> recentPuts = new HashMap<>();

        private final long compactRevision;
        private final RowBatch batch = backend.newBatch();
        private final List<HistoryRow> deadKeys = new ArrayList<>();
        private byte[] from;
        private long bytes;
        private long deadBytes;
        private long removed;

        /** Starts at the revision of the previous compaction, whose own tombstones are still there. */
        CompactionPass(long compactRevision) {
            this.compactRevision = compactRevision;
            this.from = HistoryRow.key(Math.max(0, finishedRevision), 0);
        }

        /** Processes a batch of records. Returns false if there are no more. */
        boolean step(int records) {
            boolean more = processRecords(records);
            if (bytes > 0) {
                context.sizeTracker().storeRemoval(batch, bytes);
            }
            Failpoint.COMPACT_BEFORE_COMMIT_BATCH.hit();
            if (!more) {
                Failpoint.COMPACT_BEFORE_SET_FINISHED_COMPACT.hit();
                MetaRow.FINISHED_COMPACTION.put(batch, compactRevision);
            }
            backend.write(batch);
            if (!more) {
                Failpoint.COMPACT_AFTER_SET_FINISHED_COMPACT.hit();
            }
            context.sizeTracker().removed(bytes);
            for (HistoryRow dead : deadKeys) {
                context.keyQueue().add(dead.kv().key(), dead.revision());
            }
            batch.clear();
            deadKeys.clear();
            bytes = 0;
            deadBytes = 0;
            return more;
        }

        private boolean processRecords(int records) {
            try (BackendCursor rows = backend.scan(ColumnFamily.HISTORY)) {
                boolean onRow = rows.seek(from);
                for (int seen = 0; onRow; seen++) {
                    byte[] key = rows.key();
                    SubRevision revision = HistoryRow.revisionOf(key);
                    if (revision.revision() > compactRevision) {
                        return false;
                    }
                    if (seen == records || deadBytes > MAX_DEAD_BYTES) {
                        from = key;
                        return true;
                    }
                    processRow(HistoryRow.parse(revision, rows.value()));
                    onRow = rows.next();
                }
                return false;
            }
        }

        private void processRow(HistoryRow row) {
            if (row.previous().isPresent()) {
                removePut(row.previous());
            }
            if (row.isPut()) {
                if (recentPuts.size() == MAX_RECENT_PUTS) {
                    recentPuts.clear();
                }
                recentPuts.put(row.revision(), row.storageBytes());
            } else if (row.revision().revision() < compactRevision) {
                remove(row.revision(), row.storageBytes());
                deadKeys.add(row);
                deadBytes += row.pair().length();
            }
        }

        private void removePut(SubRevision revision) {
            Long known = recentPuts.remove(revision);
            if (known != null) {
                remove(revision, known);
                return;
            }
            byte[] value = backend.get(ColumnFamily.HISTORY, HistoryRow.key(revision.revision(), revision.sub()));
            if (value != null) {
                HistoryRow superseded = HistoryRow.parse(revision, value);
                if (superseded.isPut()) {
                    remove(revision, superseded.storageBytes());
                }
            }
        }

        private void remove(SubRevision revision, long storageBytes) {
            batch.delete(ColumnFamily.HISTORY, HistoryRow.key(revision.revision(), revision.sub()));
            bytes += storageBytes;
            removed++;
        }

        /** Returns the number of records removed since the last call. */
        long takeRemoved() {
            long count = removed;
            removed = 0;
            return count;
        }
    }
}
