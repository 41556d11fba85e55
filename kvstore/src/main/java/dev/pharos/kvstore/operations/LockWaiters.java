package dev.pharos.kvstore.operations;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Comparators;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.ChangeBatch.ChangeBatchListener;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.operations.KvOperations.Freshness;
import dev.pharos.raft.model.Entry;
import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.QueueMembership;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The contenders for locks and elections that wait on this member until their key is the oldest of its queue.
 * Thread-safe.
 *
 * <p>The contenders of one queue form a {@link WaitGroup}. The group finds the oldest key of the queue, grants the turn
 * to each contender that has no older key before it, and sleeps until a blocking key changes or is
 * {@linkplain LockReleases released}. A {@link Wait} of Pharos' own service also sleeps on its own key, so that it
 * fails as soon as that key is deleted. No wait ends because of an outage.
 *
 * <p>The index is ordered by key and not by age, so finding the oldest key takes a scan of the queue. But keys enter a
 * queue only at its end. A group therefore keeps the oldest keys of a scan, about two for each of its contenders, and
 * scans again only when all of them are gone. The cost of a hand-over is thus independent of the number of contenders.
 *
 * <p>A sleeper identifies a key by the position of its newest record, which the next event of the key names as its
 * {@linkplain Event#previous previous} one. The thread that sees the event or the release hands the lock over itself,
 * as far as that is quick, and leaves the rest to the workers of the contenders' tenants.
 */
public final class LockWaiters implements ChangeBatchListener {
    /** A scan may copy each key. A longer one runs on a worker. */
    private static final int MAX_KEYS_OF_QUICK_SCAN = 256;

    private static final int MAX_BYTES_OF_QUICK_SCAN = 64 * 1024;

    /** Each step copies or compares the name of the queue, or a key. With longer ones, all steps run on a worker. */
    private static final int MAX_BYTES_OF_QUICK_NAME = 4096;

    /** One change may wake any number of sleepers, and one release may let any number of readers in. */
    private static final int MAX_QUICK_STEPS = 16;

    /** Together, these keep a group's cache of other keys smaller than the memory that its calls are charged for. */
    private static final int KNOWN_KEYS_PER_WAIT = 2;

    private static final int MAX_KNOWN_KEY_BYTES = 256;

    /** With a create revision, this sub-revision stands for the release of the key. No record has it. */
    private static final int RELEASE = -1;

    private static final long BUSY_MILLIS = 100;

    /**
     * A key in a queue. The same key with another create revision belongs to another contender.
     *
     * @param queue without parts, it consists of all keys below its prefix
     */
    public record Contender(QueueMembership queue, Bytes key, long createRevision) {
        /** Returns the range that contains all keys of the queue. */
        public KeyRange range() {
            return KeyRange.prefix(queue.prefix());
        }
    }

    /** The service through which a contender waits. */
    public enum Service {
        /**
         * etcd's locks and elections. A linearizable read shows the key as the oldest. A contender whose key is deleted
         * only fails when its turn would have come, because programs for etcd rely on that.
         */
        ETCD,
        /** {@code pharospb.Turns}. Older keys may still exist if their holders have released them. */
        TURNS
    }

    /**
     * Users have separate groups, because the slow steps of a group queue behind the other work of one of its
     * contenders. The order keeps a lookup quick even if a client chooses names with equal hash codes.
     */
    private record WaitGroupId(QueueMembership queue, Service service, String user) implements Comparable<WaitGroupId> {
        private static final Comparator<WaitGroupId> ORDER = Comparator.comparing(WaitGroupId::user)
                .thenComparing(WaitGroupId::service)
                .thenComparing(id -> id.queue().name())
                .thenComparing(id -> id.queue().parts(), Comparators.lexicographical(Comparator.<Bytes>naturalOrder()));

        @Override
        public int compareTo(WaitGroupId other) {
            return ORDER.compare(this, other);
        }

        long bytes() {
            return queue.name().length()
                    + queue.parts().stream().mapToLong(Bytes::length).sum();
        }
    }

    private final Executor fanOut;
    private final LockReleases releases = new LockReleases();
    private final AtomicLong lastNumber = new AtomicLong();

    @GuardedBy("this")
    private final Map<SubRevision, Set<Sleeper>> sleeping = new HashMap<>();

    @GuardedBy("this")
    private final Map<WaitGroupId, WaitGroup> waitGroups = new HashMap<>();

    private volatile boolean isStopped;

    /**
     * Creates the waits of a member.
     *
     * @param fanOut passes large numbers of waits to their workers, a task that would block the member's own threads
     */
    public LockWaiters(Executor fanOut) {
        this.fanOut = fanOut;
    }

    /**
     * Waits for a contender's turn; cancel the future to stop waiting. It doesn't check permissions.
     *
     * @param workers run the steps that would block the member's own threads
     * @return the revision at which the key had its turn; fails with LOCK_SESSION_EXPIRED if the key is deleted
     */
    public CompletableFuture<Long> await(
            KvOperations kv, Contender contender, Service service, Tenant tenant, FairExecutor workers) {
        String user = tenant.kind() == Tenant.Kind.USER ? tenant.name() : "";
        Wait wait =
                new Wait(kv, contender, new WaitGroupId(contender.queue(), service, user), tenant, workers.of(tenant));
        whenDone(wait.turn, (revision, failure) -> leave(wait));
        wait.run(wait::resume);
        return wait.turn;
    }

    /** Receives entries as soon as they are in this member's log, before they are durable or committed. */
    public void appended(List<Entry> entries) {
        List<SubRevision> released = new ArrayList<>(0);
        for (Entry entry : entries) {
            releases.add(entry).ifPresent(revision -> released.add(new SubRevision(revision, RELEASE)));
        }
        if (!released.isEmpty()) {
            wake(takeSleepersOn(released, record -> record));
        }
    }

    @Override
    public void published(ChangeBatch batch) {
        wake(takeSleepersOn(batch.events(), Event::previous));
    }

    @Override
    public void restored(long revision) {
        resumeOnWorkers(allSleepers());
    }

    /** Fails all current and future waits with STOPPED. */
    public void stop() {
        isStopped = true;
        allWaits().forEach(wait -> wait.fail(EtcdError.STOPPED));
    }

    private void wake(List<Set<Sleeper>> groups) {
        int stepsLeft = MAX_QUICK_STEPS;
        List<Set<Sleeper>> deferred = new ArrayList<>(0);
        for (Set<Sleeper> group : groups) {
            if (group.size() > stepsLeft) {
                deferred.add(group);
                continue;
            }
            stepsLeft -= group.size();
            for (Sleeper sleeper : group) {
                if (tryWake(sleeper)) {
                    sleeper.run(sleeper::resume);
                }
            }
        }
        if (!deferred.isEmpty()) {
            inBackground(() -> deferred.forEach(this::resumeOnWorkers));
        }
    }

    private void resumeOnWorkers(Collection<Sleeper> sleepers) {
        for (Sleeper sleeper : sleepers) {
            if (tryWake(sleeper)) {
                sleeper.onWorker(sleeper::resume);
            }
        }
    }

    private void inBackground(Runnable task) {
        try {
            fanOut.execute(task);
        } catch (RejectedExecutionException closing) {
            task.run();
        }
    }

    /** The caller owns the sets, and must try to wake their sleepers. */
    private synchronized <T> List<Set<Sleeper>> takeSleepersOn(List<T> changes, Function<T, SubRevision> recordOf) {
        List<Set<Sleeper>> taken = new ArrayList<>(0);
        for (int index = 0; index < changes.size() && !sleeping.isEmpty(); index++) {
            Set<Sleeper> sleepers = sleeping.remove(recordOf.apply(changes.get(index)));
            if (sleepers != null) {
                taken.add(sleepers);
            }
        }
        return taken;
    }

    private synchronized List<Sleeper> allSleepers() {
        return sleeping.values().stream().flatMap(Set::stream).distinct().toList();
    }

    private synchronized List<Wait> allWaits() {
        return waitGroups.values().stream()
                .flatMap(waitGroup -> waitGroup.waits.stream())
                .toList();
    }

    private synchronized void sleep(Sleeper sleeper, List<SubRevision> records) {
        sleeper.records = records;
        for (SubRevision record : records) {
            sleeping.computeIfAbsent(record, none -> new HashSet<>(2)).add(sleeper);
        }
    }

    /** Returns whether the sleeper was asleep. The caller is then the only one that may resume it. */
    private synchronized boolean tryWake(Sleeper sleeper) {
        List<SubRevision> records = sleeper.records;
        sleeper.records = List.of();
        for (SubRevision record : records) {
            Set<Sleeper> others = sleeping.get(record);
            if (others != null && others.remove(sleeper) && others.isEmpty()) {
                sleeping.remove(record);
            }
        }
        return !records.isEmpty();
    }

    /**
     * Adds a wait to its group. Returns the group if the caller must resume it.
     *
     * @param own the key on which the wait sleeps, if any
     */
    private synchronized @Nullable WaitGroup join(Wait wait, @Nullable IndexEntry own) {
        if (wait.turn.isDone()) {
            return null;
        }
        if (own != null) {
            sleep(wait, List.of(newestRecord(own)));
        }
        WaitGroup known = waitGroups.get(wait.groupId);
        WaitGroup waitGroup = known == null ? new WaitGroup(wait.groupId, wait.kv) : known;
        waitGroups.put(wait.groupId, waitGroup);
        // A key that blocks the first wait of a sleeping group also blocks all later waits.
        boolean isNewFirst = waitGroup.waits.add(wait) && waitGroup.waits.first() == wait;
        return known == null || (isNewFirst && tryWake(waitGroup)) ? waitGroup : null;
    }

    private synchronized void leave(Wait wait) {
        tryWake(wait);
        WaitGroup waitGroup = waitGroups.get(wait.groupId);
        // An awake group is owned by another thread, which does this cleanup before the group sleeps.
        if (waitGroup != null && waitGroup.waits.remove(wait) && !waitGroup.records.isEmpty()) {
            waitGroup.forgetSurplusKeys();
            if (endIfEmpty(waitGroup)) {
                tryWake(waitGroup);
            }
        }
    }

    /** No other thread may own the group. */
    @GuardedBy("this")
    private boolean endIfEmpty(WaitGroup waitGroup) {
        if (waitGroup.waits.isEmpty()) {
            waitGroups.remove(waitGroup.id, waitGroup);
        }
        return waitGroup.waits.isEmpty();
    }

    private static SubRevision newestRecord(IndexEntry entry) {
        return new SubRevision(entry.modifiedRevision(), entry.modifiedSub());
    }

    /** A change is in the store's view before it is published here, so a sleeper cannot miss it. */
    private static boolean hasChanged(IndexEntry entry, ReadView now) {
        IndexEntry current = now.entry(entry.key());
        return current == null || current.modifiedRevision() != entry.modifiedRevision();
    }

    private static @Nullable IndexEntry findLive(ReadView view, Bytes key, long createRevision) {
        IndexEntry entry = view.entry(key);
        return entry != null && entry.isLive() && entry.createRevision() == createRevision ? entry : null;
    }

    /** A task that is either asleep on some records, or is being resumed by exactly one thread. */
    private abstract class Sleeper {
        /** Empty unless it sleeps. Guarded by the outer object. */
        List<SubRevision> records = List.of();

        private final boolean isQuick;

        Sleeper(long nameBytes) {
            this.isQuick = nameBytes <= MAX_BYTES_OF_QUICK_NAME;
        }

        abstract void resume();

        abstract void fail(Throwable failure);

        /** Returns the executor for a slow step; null if there is nothing left to do. */
        abstract @Nullable Executor worker();

        /** Runs a step on this thread if it is quick. */
        void run(Runnable step) {
            if (isQuick) {
                runInline(step);
            } else {
                onWorker(step);
            }
        }

        /** Fails the sleeper if the step throws, because an abandoned wait would block its lock. */
        private void runInline(Runnable step) {
            try {
                step.run();
            } catch (RuntimeException failure) {
                fail(failure);
            }
        }

        void onWorker(Runnable step) {
            try {
                Executor worker = worker();
                if (worker != null) {
                    worker.execute(() -> runInline(step));
                }
            } catch (RejectedExecutionException busyOrStopped) {
                if (isStopped) {
                    fail(EtcdError.STOPPED);
                }
                onWorkerLater(step);
            }
        }

        void onWorkerLater(Runnable step) {
            CompletableFuture.delayedExecutor(BUSY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> onWorker(step));
        }

        void fail(EtcdError error) {
            fail(new RequestRejectedException(error));
        }
    }

    /** The call of one contender. */
    private final class Wait extends Sleeper {
        final KvOperations kv;
        final Contender contender;
        final WaitGroupId groupId;
        final Tenant tenant;
        final Executor worker;
        final long number = lastNumber.incrementAndGet();
        final CompletableFuture<Long> turn = new CompletableFuture<>();

        Wait(KvOperations kv, Contender contender, WaitGroupId groupId, Tenant tenant, Executor worker) {
            super(groupId.bytes() + contender.key().length());
            this.kv = kv;
            this.contender = contender;
            this.groupId = groupId;
            this.tenant = tenant;
            this.worker = worker;
        }

        long createRevision() {
            return contender.createRevision();
        }

        @Override
        void resume() {
            ReadView view = kv.view();
            if (view.revision() < createRevision()) {
                // The key was written through another member, and this one lags.
                whenCurrent(() -> enter(kv.view()));
            } else {
                enter(view);
            }
        }

        private void enter(ReadView view) {
            boolean watchesOwnKey = groupId.service() == Service.TURNS;
            IndexEntry own = watchesOwnKey ? findLive(view, contender.key(), createRevision()) : null;
            if (watchesOwnKey && own == null) {
                fail(EtcdError.LOCK_SESSION_EXPIRED);
                return;
            }
            WaitGroup waitGroup = join(this, own);
            if (waitGroup != null) {
                waitGroup.run(waitGroup::resume);
            }
            if (isStopped) {
                fail(EtcdError.STOPPED);
            } else if (own != null && hasChanged(own, kv.member().store().view()) && tryWake(this)) {
                onWorker(this::resume);
            }
        }

        /** No older key is left, and none can appear. Only the contender's own key may have been deleted meanwhile. */
        void grant() {
            if (groupId.service() == Service.ETCD) {
                whenCurrent(this::complete);
            } else {
                complete();
            }
        }

        private void complete() {
            ReadView view = kv.member().store().view();
            if (findLive(view, contender.key(), createRevision()) == null) {
                fail(EtcdError.LOCK_SESSION_EXPIRED);
            } else {
                turn.complete(view.revision());
            }
        }

        /**
         * Repeats the read during an outage: a caller that failed now could not delete its key, and would block the
         * lock.
         */
        private void whenCurrent(Runnable step) {
            whenDone(kv.awaitFreshness(Freshness.LINEARIZABLE, tenant), (fresh, failure) -> {
                if (failure == null) {
                    run(step);
                } else if (isStopped || KvOperations.errorOf(failure).equals(Optional.of(EtcdError.STOPPED))) {
                    fail(EtcdError.STOPPED);
                } else {
                    onWorkerLater(() -> whenCurrent(step));
                }
            });
        }

        @Override
        @Nullable
        Executor worker() {
            return turn.isDone() ? null : worker;
        }

        @Override
        void fail(Throwable failure) {
            turn.completeExceptionally(failure);
        }
    }

    /** The waits of one queue. The group stays in {@link #waitGroups} until its owner thread finds it empty. */
    private final class WaitGroup extends Sleeper {
        final WaitGroupId id;
        final KvOperations kv;

        /** Guarded by the outer object. */
        final NavigableSet<Wait> waits =
                new TreeSet<>(Comparator.comparingLong(Wait::createRevision).thenComparingLong(wait -> wait.number));

        /** The oldest keys at the last scan, in the order of their age and without a gap. */
        private final Deque<IndexEntry> oldestKeys = new ArrayDeque<>();

        WaitGroup(WaitGroupId id, KvOperations kv) {
            super(id.bytes());
            this.id = id;
            this.kv = kv;
        }

        @Override
        void resume() {
            ReadView view = kv.member().store().view();
            IndexEntry oldest = oldestKnownKey(view);
            if (oldest != null) {
                advance(oldest.createRevision(), oldest);
            } else if (isQuickToScan(view)) {
                scan(view);
            } else {
                onWorker(() -> scan(kv.member().store().view()));
            }
        }

        private @Nullable IndexEntry oldestKnownKey(ReadView view) {
            for (; !oldestKeys.isEmpty(); oldestKeys.remove()) {
                IndexEntry known = oldestKeys.element();
                IndexEntry current = findLive(view, known.key(), known.createRevision());
                if (current != null && !isReleased(known.key(), known.createRevision())) {
                    return current;
                }
            }
            return null;
        }

        private boolean isReleased(Bytes key, long createRevision) {
            return id.service() == Service.TURNS && releases.contains(key, createRevision);
        }

        private boolean isQuickToScan(ReadView view) {
            KeyRange range = KeyRange.prefix(id.queue().prefix());
            return view.count(range) <= MAX_KEYS_OF_QUICK_SCAN && view.pairBytes(range, 0) <= MAX_BYTES_OF_QUICK_SCAN;
        }

        private void scan(ReadView view) {
            Scan scan;
            synchronized (LockWaiters.this) {
                if (endIfEmpty(this)) {
                    return;
                }
                scan = new Scan(waits.first().createRevision(), KNOWN_KEYS_PER_WAIT * waits.size());
            }
            IndexCursor keys = view.cursor(KeyRange.prefix(id.queue().prefix()));
            while (keys.nextLive()) {
                Bytes key = keys.key();
                if ((id.queue().parts().isEmpty() || id.queue().contains(key))
                        && !isReleased(key, keys.createRevision())) {
                    scan.add(keys);
                }
            }
            oldestKeys.addAll(scan.keysToRemember());
            advance(
                    Math.min(scan.oldestRevision, view.revision()),
                    oldestKeys.isEmpty() ? scan.predecessor : oldestKeys.element());
        }

        /**
         * Grants the turns that are due, and sleeps.
         *
         * @param horizon no key before this create revision is left in the queue
         * @param blocker a key in the queue, if one is known
         */
        private void advance(long horizon, @Nullable IndexEntry blocker) {
            List<Wait> due = new ArrayList<>(1);
            boolean mustResume;
            boolean isAsleep = false;
            synchronized (LockWaiters.this) {
                while (!waits.isEmpty() && waits.first().createRevision() <= horizon) {
                    due.add(waits.pollFirst());
                }
                forgetSurplusKeys();
                mustResume = !endIfEmpty(this);
                if (mustResume
                        && blocker != null
                        && blocker.createRevision() < waits.first().createRevision()) {
                    sleep(this, List.of(newestRecord(blocker), new SubRevision(blocker.createRevision(), RELEASE)));
                    isAsleep = true;
                }
            }
            grant(due);
            if (isAsleep) {
                mustResume = !stillBlocks(requireNonNull(blocker)) && tryWake(this);
            }
            if (mustResume) {
                onWorker(this::resume);
            }
        }

        private boolean stillBlocks(IndexEntry key) {
            return !hasChanged(key, kv.member().store().view()) && !isReleased(key.key(), key.createRevision());
        }

        private void grant(List<Wait> due) {
            if (due.size() <= MAX_QUICK_STEPS) {
                due.forEach(wait -> wait.run(wait::grant));
            } else {
                inBackground(() -> due.forEach(wait -> wait.onWorker(wait::grant)));
            }
        }

        private void forgetSurplusKeys() {
            while (oldestKeys.size() > KNOWN_KEYS_PER_WAIT * waits.size()) {
                oldestKeys.removeLast();
            }
        }

        /** A slow step runs on the worker of the contender whose turn comes next. */
        @Override
        @Nullable
        Executor worker() {
            synchronized (LockWaiters.this) {
                return endIfEmpty(this) ? null : waits.first().worker;
            }
        }

        @Override
        void fail(Throwable failure) {
            List<Wait> all;
            synchronized (LockWaiters.this) {
                all = List.copyOf(waits);
                waits.clear();
                tryWake(this);
                endIfEmpty(this);
            }
            all.forEach(wait -> wait.fail(failure));
        }
    }

    /** Collects the oldest keys of a queue, and the key directly before the first wait of a group. */
    private static final class Scan {
        private static final Comparator<IndexEntry> BY_AGE = Comparator.comparingLong(IndexEntry::createRevision);

        private final long firstWait;
        private final int maxKeys;
        private final PriorityQueue<IndexEntry> oldest = new PriorityQueue<>(BY_AGE.reversed());

        /** The create revision of the oldest key that is too long to be remembered. */
        private long gap = Long.MAX_VALUE;

        long oldestRevision = Long.MAX_VALUE;

        @Nullable
        IndexEntry predecessor;

        Scan(long firstWait, int maxKeys) {
            this.firstWait = firstWait;
            this.maxKeys = maxKeys;
        }

        void add(IndexCursor key) {
            long created = key.createRevision();
            oldestRevision = Math.min(oldestRevision, created);
            if (created < firstWait && (predecessor == null || created > predecessor.createRevision())) {
                predecessor = key.entry();
            }
            if (key.keyLength() > MAX_KNOWN_KEY_BYTES) {
                gap = Math.min(gap, created);
            } else if (oldest.size() < maxKeys || created < oldest.element().createRevision()) {
                oldest.add(key.entry());
                if (oldest.size() > maxKeys) {
                    oldest.remove();
                }
            }
        }

        /** Returns no keys if the first wait is further back in the queue. Its group then sleeps on the predecessor. */
        List<IndexEntry> keysToRemember() {
            List<IndexEntry> keys = oldest.stream()
                    .filter(key -> key.createRevision() < gap)
                    .sorted(BY_AGE)
                    .toList();
            boolean reachesFirstWait = predecessor == null
                    || (!keys.isEmpty() && keys.get(keys.size() - 1).createRevision() >= predecessor.createRevision());
            return reachesFirstWait ? keys : List.of();
        }
    }
}
