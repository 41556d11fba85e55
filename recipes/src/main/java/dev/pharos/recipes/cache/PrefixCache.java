package dev.pharos.recipes.cache;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;
import static java.util.Objects.requireNonNull;

import com.google.common.hash.Hashing;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.watch.SelectiveListener;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Scan;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.model.Subscription;
import dev.pharos.client.watch.InternalWatchers;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.recipes.cache.CacheFile.SavedSnapshot;
import dev.pharos.recipes.cache.InternalCaches.Admission;
import dev.pharos.wire.internal.CallHeaders;
import dev.pharos.wire.internal.ExponentialBackoff;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of all keys with a given prefix, kept up to date by a watch. Reads are served from memory, so they also
 * work while the cluster is unreachable.
 *
 * <p><b>Guarantee.</b> Each {@link PrefixSnapshot} has the contents of the store at its revision. Snapshots only move
 * forward, and listeners receive every update from one snapshot to the next.
 *
 * <p><b>Limit.</b> The latest snapshot may be stale. {@link #age} returns its age, and {@link #sync} waits until the
 * cache contains everything that was written before the call. After a long disconnection, several changes may arrive as
 * one update.
 *
 * <p><b>Design.</b> Snapshots are persistent maps that share their unchanged parts, so an update copies little and a
 * reader needs only one volatile field.
 *
 * <pre>
 *   file --cold start--&gt; PrefixSnapshot --current state--&gt; PrefixSnapshot --changes--&gt; PrefixSnapshot ...
 *                        (old)                             (each of one revision, immutable)
 * </pre>
 *
 * <p>An update replaces the snapshot and queues the listener calls under the cache's monitor. Listeners therefore
 * receive the updates in order, one at a time, on callback threads. An idle watch cannot be distinguished from a broken
 * watch, so the cache periodically asks the cluster to confirm its revision. {@link #age} measures the time since that
 * confirmation.
 *
 * <p>This class is thread-safe. Reads take no lock.
 */
public final class PrefixCache implements AutoCloseable {

    private static final long MIN_CHECK_SECONDS = 5;

    /** The checks whether the cache is current take at most this fraction of the time. */
    private static final int MAX_CHECK_SHARE = 1000;

    /** The maximum interval between checks. Without it, one slow response would let the age grow for a long time. */
    private static final long MAX_CHECK_SECONDS = 10;

    /** A refill reads the whole prefix, and any writer that fills the cache can cause one, so refills back off. */
    private static final Duration FIRST_REFILL_DELAY = Duration.ofSeconds(2);

    private static final Duration MAX_REFILL_DELAY = Duration.ofMinutes(10);

    private final String prefix;
    private final @Nullable Admission admission;
    private final Optional<CacheFile> file;
    private final Executor callbacks;
    private final Client client;
    private final Watcher watcher;
    private final CompletableFuture<PrefixSnapshot> ready = new CompletableFuture<>();

    /** The futures of {@link #ready()}. As dependents of {@link #ready}, cancelled ones would leak in an outage. */
    private final Set<CompletableFuture<PrefixSnapshot>> waiters = ConcurrentHashMap.newKeySet();

    /** Listeners are added under the monitor, like every change of the snapshot, so that none misses an update. */
    private final List<Consumer<CacheUpdate>> listeners = new CopyOnWriteArrayList<>();

    /** The snapshot from the file. */
    private final PrefixSnapshot fileSnapshot;

    private volatile PrefixSnapshot snapshot;

    /** On the monotonic clock. Everything is read from the cluster after this. */
    private final long openedAt = System.nanoTime();

    /**
     * When the snapshot was last known to be current, on the same clock. An incoming change does not prove that,
     * because it may have been delayed, with further changes behind it.
     */
    private volatile long currentAt;

    private volatile boolean closed;

    @GuardedBy("this")
    private final ExponentialBackoff refillDelays = new ExponentialBackoff(FIRST_REFILL_DELAY, MAX_REFILL_DELAY);

    @GuardedBy("this")
    private boolean isRefillScheduled;

    @GuardedBy("this")
    private long refilledAt = System.nanoTime();

    private PrefixCache(Client client, String prefix, Optional<CacheFile> file, @Nullable Admission admission) {
        this.admission = admission;
        Optional<SavedSnapshot> saved = file.flatMap(CacheFile::load);
        this.client = client;
        this.prefix = prefix;
        this.file = file;
        this.callbacks = InternalClients.dispatcher(client).serialExecutor();
        this.fileSnapshot =
                saved.map(SavedSnapshot::snapshot).map(this::admitted).orElse(PrefixSnapshot.EMPTY);
        this.snapshot = fileSnapshot;
        this.currentAt = openedAt - saved.map(SavedSnapshot::ageNanos).orElse(0L);
        this.watcher = watch();
        detach(ready.thenRun(this::check));
        whenDone(ready, (first, cancelled) -> waiters.forEach(this::complete));
    }

    private PrefixSnapshot admitted(PrefixSnapshot saved) {
        if (admission == null) {
            return saved;
        }
        saved.keyValues().forEach(admission::add);
        return PrefixSnapshot.of(
                saved.revision(),
                saved.keyValues().stream()
                        .filter(pair -> admission.has(pair.key()))
                        .toList());
    }

    private Watcher watch() {
        WatchOptions options = WatchOptions.prefix(prefix).withInitialState();
        return admission == null
                ? client.watchAsync(options, this::apply)
                : client.watchAsync(
                        options.withMaxRevisionBytes(admission.maxRevisionBytes()), new BoundedFeed(admission));
    }

    /** Passes the events of the watch to the cache, and omits the pairs that exceed the memory limit. */
    private final class BoundedFeed implements WatchListener, SelectiveListener {
        private final Admission room;

        /** The refill in progress. A load of the whole state supersedes it. */
        @GuardedBy("PrefixCache.this")
        private @Nullable Refill refill;

        /** The revision of the last batch. The snapshot is older if all pairs of that batch were omitted. */
        @GuardedBy("PrefixCache.this")
        private long seenRevision;

        /** The state that is being read; null at other times. */
        @GuardedBy("PrefixCache.this")
        private @Nullable Map<Bytes, KeyValue> loading;

        @GuardedBy("PrefixCache.this")
        private boolean isLoadStarting;

        BoundedFeed(Admission room) {
            this.room = room;
            room.onEviction(() -> callbacks.execute(this::onEvicted));
        }

        private void onEvicted() {
            synchronized (PrefixCache.this) {
                if (!closed) {
                    settle();
                }
            }
        }

        @Override
        public void onLoadStarted() {
            synchronized (PrefixCache.this) {
                isLoadStarting = true;
                refill = null;
            }
        }

        /** The old state stays charged until the cluster responds, because it is served in the meantime. */
        @GuardedBy("PrefixCache.this")
        private Map<Bytes, KeyValue> loading() {
            if (isLoadStarting) {
                isLoadStarting = false;
                room.clear();
                loading = new HashMap<>();
            }
            return requireNonNull(loading);
        }

        @Override
        public void onLoaded(KeyValue pair) {
            synchronized (PrefixCache.this) {
                if (closed) {
                    return;
                }
                Map<Bytes, KeyValue> loaded = loading();
                room.add(pair);
                if (room.has(pair.key())) {
                    loaded.put(pair.key(), pair);
                }
                dropEvicted();
            }
        }

        @Override
        public void onEvents(WatchBatch batch) {
            synchronized (PrefixCache.this) {
                if (closed) {
                    return;
                }
                seenRevision = batch.revision();
                if (batch.origin() == Origin.SNAPSHOT) {
                    List<KeyValue> pairs = List.copyOf(loading().values());
                    loading = null;
                    room.onLoaded();
                    publish(CacheUpdate.between(snapshot, PrefixSnapshot.of(batch.revision(), pairs)), true);
                } else {
                    if (refill != null) {
                        refill.exclude(batch);
                    }
                    apply(select(batch));
                }
                settle();
            }
        }

        @GuardedBy("PrefixCache.this")
        private void settle() {
            dropEvicted();
            if (loading == null && refill == null && room.isTruncated()) {
                scheduleRefill();
            }
        }

        /** A pair whose new value has no room is deleted, because its old value would be wrong. */
        private WatchBatch select(WatchBatch batch) {
            Set<Bytes> added = new HashSet<>();
            List<WatchEvent> selected = new ArrayList<>();
            for (WatchEvent event : batch.events()) {
                if (event.isPut()) {
                    room.add(event.keyValue());
                } else {
                    room.remove(event.key());
                }
                if (room.has(event.key())) {
                    added.add(event.key());
                    selected.add(event);
                } else if (added.contains(event.key())
                        || snapshot.get(event.key()).isPresent()) {
                    selected.add(event.isPut() ? deletionOf(event.keyValue()) : event);
                }
            }
            return new WatchBatch(batch.origin(), batch.revision(), selected);
        }

        @GuardedBy("PrefixCache.this")
        private void dropEvicted() {
            List<Bytes> keys = room.takeEvicted();
            if (loading != null) {
                keys.forEach(loading::remove);
            } else if (!keys.isEmpty()) {
                List<WatchEvent> deletions = keys.stream()
                        .distinct()
                        .filter(key -> !room.has(key))
                        .flatMap(key -> snapshot.get(key).stream())
                        .map(PrefixCache::deletionOf)
                        .toList();
                publish(
                        CacheUpdate.apply(snapshot, new WatchBatch(Origin.EVENTS, snapshot.revision(), deletions)),
                        false);
            }
        }

        /** The cache does not learn when the pairs that it has left out are deleted, or when there is room for them. */
        @GuardedBy("PrefixCache.this")
        private void scheduleRefill() {
            if (!isRefillScheduled) {
                isRefillScheduled = true;
                if (System.nanoTime() - refilledAt > MAX_REFILL_DELAY.toNanos()) {
                    refillDelays.reset();
                }
                long millis = refillDelays.nextMillisWithJitter(ThreadLocalRandom.current());
                CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, callbacks)
                        .execute(this::startRefill);
            }
        }

        private void startRefill() {
            Refill started = new Refill();
            synchronized (PrefixCache.this) {
                isRefillScheduled = false;
                refilledAt = System.nanoTime();
                if (closed || isLoadStarting || loading != null) {
                    return;
                }
                refill = started;
                room.onRefillStarted();
            }
            // The listeners must have all pairs before the admission reports that none is omitted.
            whenDone(
                    watcher.syncAsync().thenCompose(started::read),
                    (done, failure) -> endRefill(started, failure == null),
                    callbacks);
        }

        /** Returns whether the refill is still wanted. */
        private boolean offer(Refill source, List<KeyValue> page) {
            synchronized (PrefixCache.this) {
                if (closed || refill != source) {
                    return false;
                }
                List<WatchEvent> missing = page.stream()
                        .filter(pair -> !room.has(pair.key()) && source.isCurrent(pair))
                        .map(pair -> new WatchEvent(WatchEvent.Type.PUT, pair, Optional.empty()))
                        .toList();
                WatchBatch admitted = select(new WatchBatch(Origin.EVENTS, seenRevision, missing));
                if (!admitted.events().isEmpty()) {
                    apply(admitted);
                }
                dropEvicted();
                return true;
            }
        }

        private void endRefill(Refill ended, boolean isComplete) {
            synchronized (PrefixCache.this) {
                if (closed || refill != ended) {
                    return;
                }
                refill = null;
                if (isComplete) {
                    room.onLoaded();
                    // Listeners learn from this update which keys are no longer omitted.
                    apply(new WatchBatch(Origin.EVENTS, snapshot.revision(), List.of()));
                }
                if (!isComplete || room.isTruncated()) {
                    scheduleRefill();
                }
            }
        }

        /**
         * Offers the omitted pairs again while the watch continues, so that one writer's flood delays no other changes.
         * It reads at a revision that the cache has reached. A pair is therefore current unless the watch has reported
         * its key since the refill began.
         */
        private final class Refill {
            /** Fingerprints, because a writer chooses the length of its keys. The cache's monitor guards them. */
            private final Set<Long> changedKeys = new HashSet<>();

            private final CompletableFuture<Void> done = new CompletableFuture<>();

            void exclude(WatchBatch batch) {
                batch.events().forEach(event -> changedKeys.add(fingerprintOf(event.key())));
            }

            boolean isCurrent(KeyValue pair) {
                return !changedKeys.contains(fingerprintOf(pair.key()));
            }

            private static long fingerprintOf(Bytes key) {
                return Hashing.sha256().hashBytes(key.toByteArray()).asLong();
            }

            CompletableFuture<Void> read(long revision) {
                Scan scan = client.kv().async().scan(Get.prefix(prefix).atRevision(revision));
                readNextPage(scan);
                return done.whenComplete((none, failure) -> scan.close());
            }

            private void readNextPage(Scan scan) {
                whenDone(scan.next().thenApply(page -> !page.isEmpty() && offer(this, page)), (hasMore, failure) -> {
                    if (failure != null) {
                        done.completeExceptionally(failure);
                    } else if (hasMore) {
                        readNextPage(scan);
                    } else {
                        done.complete(null);
                    }
                });
            }
        }
    }

    private static WatchEvent deletionOf(KeyValue pair) {
        return new WatchEvent(WatchEvent.Type.DELETE, pair, Optional.empty());
    }

    /** Returns the reason, such as a missing permission, if the servers currently reject the cache's requests. */
    public Optional<String> rejection() {
        return watcher.rejection().map(Throwable::getMessage);
    }

    /** Opens a cache without waiting for its contents; see {@link #ready}. */
    public static PrefixCache open(Client client, String prefix) {
        return new PrefixCache(client, prefix, Optional.empty(), null);
    }

    /**
     * Opens a cache that starts with the snapshot stored in a file, and keeps that file up to date. Use this method if
     * the application must be able to start while the cluster is unreachable. The directory of the file must exist, and
     * each cache needs its own file.
     */
    public static PrefixCache open(Client client, String prefix, Path file) {
        return new PrefixCache(client, prefix, Optional.of(new CacheFile(file, client)), null);
    }

    /**
     * Opens a cache that holds only the keys that fit its memory limit. While keys are omitted, the cache
     * periodically looks for omitted keys that fit.
     */
    static PrefixCache openBounded(Client client, String prefix, Optional<Path> file, Admission admission) {
        return new PrefixCache(client, prefix, file.map(path -> new CacheFile(path, client)), admission);
    }

    /** Returns the latest snapshot. Until the cache is ready, the snapshot is empty or comes from the file. */
    public PrefixSnapshot snapshot() {
        return snapshot;
    }

    /** Reads a key from the newest snapshot. */
    public Optional<KeyValue> get(String key) {
        return snapshot.get(key);
    }

    /**
     * Returns a future that completes when the cache has received its initial state from the cluster and has called the
     * listeners with that state. Cancel the future if you stop waiting, because the cache keeps pending futures in
     * memory. To poll, use {@link #isReady}.
     */
    @SuppressWarnings("CollectionUndefinedEquality") // Waiters are compared by identity.
    public CompletableFuture<PrefixSnapshot> ready() {
        CompletableFuture<PrefixSnapshot> waiter = new CompletableFuture<>();
        waiters.add(waiter);
        whenDone(waiter, (first, failure) -> waiters.remove(waiter));
        if (ready.isDone()) {
            complete(waiter);
        }
        return waiter;
    }

    private void complete(CompletableFuture<PrefixSnapshot> waiter) {
        if (ready.isCancelled()) {
            waiter.cancel(false);
        } else {
            waiter.complete(ready.join());
        }
    }

    /**
     * Returns whether the future of {@link #ready} is done, which means that the cache has either received its initial
     * state or been closed.
     */
    public boolean isReady() {
        return ready.isDone();
    }

    /**
     * Returns how long ago the newest snapshot was last known to be current, which is normally a few seconds. The
     * result does not include the time that the member's confirmation spent on the network. To be certain that the
     * cache contains a particular write, call {@link #sync}.
     */
    public Duration age() {
        return Duration.ofNanos(System.nanoTime()
                - Math.max(currentAt, InternalWatchers.confirmedAt(watcher).orElse(currentAt)));
    }

    /**
     * Waits until the cache contains everything that was written before this call.
     *
     * @throws CallFailedException if the servers don't respond in time
     */
    public PrefixSnapshot sync() {
        return Futures.await(syncAsync());
    }

    /** Asynchronous variant of {@link #sync}. */
    public CompletableFuture<PrefixSnapshot> syncAsync() {
        Optional<CallFailedException> rejected = watcher.rejection();
        if (rejected.isPresent()) {
            return CompletableFuture.failedFuture(rejected.get());
        }
        long requestedAt = System.nanoTime();
        CompletableFuture<Long> synced = watcher.syncAsync();
        return Futures.propagateCancellation(synced, synced.thenApply(revision -> setCurrentAt(requestedAt)));
    }

    /**
     * Adds a listener. The first call delivers the latest snapshot as an update from an empty snapshot. The listener
     * then receives each later update, one call at a time.
     */
    public synchronized Subscription addListener(Consumer<CacheUpdate> listener) {
        CacheUpdate first = CacheUpdate.between(PrefixSnapshot.EMPTY, snapshot);
        listeners.add(listener);
        callbacks.execute(() -> listener.accept(first));
        return () -> listeners.remove(listener);
    }

    /**
     * Adds a listener, and immediately returns the current state, for callers that maintain their own state. The
     * listener receives each later update, one call at a time, until the cache is closed.
     */
    public synchronized InitialState addListenerAndGetState(Consumer<CacheUpdate> listener) {
        listeners.add(listener);
        return new InitialState(
                CacheUpdate.between(PrefixSnapshot.EMPTY, fileSnapshot), CacheUpdate.between(fileSnapshot, snapshot));
    }

    /**
     * The state of the cache when a listener was added, expressed as two updates.
     *
     * @param inherited the update from an empty snapshot to the snapshot from the file, if there was a file
     * @param since the update from the result of {@code inherited} to the latest snapshot
     */
    public record InitialState(CacheUpdate inherited, CacheUpdate since) {}

    private synchronized void apply(WatchBatch batch) {
        boolean isSnapshot = batch.origin() == Origin.SNAPSHOT;
        publish(
                isSnapshot
                        ? CacheUpdate.between(snapshot, PrefixSnapshot.of(batch))
                        : CacheUpdate.apply(snapshot, batch),
                isSnapshot);
    }

    /** @param isComplete whether the whole state was read from the cluster */
    private synchronized void publish(CacheUpdate update, boolean isComplete) {
        snapshot = update.after();
        file.ifPresent(cacheFile -> cacheFile.schedule(this::toSave));
        listeners.forEach(listener -> callbacks.execute(() -> listener.accept(update)));
        if (isComplete) {
            setCurrentAt(openedAt);
            callbacks.execute(() -> ready.complete(update.after()));
        }
    }

    private synchronized PrefixSnapshot setCurrentAt(long at) {
        currentAt = Math.max(currentAt, at);
        return snapshot;
    }

    /** A watch on etcd doesn't report that nothing has changed, so the cache has to poll. */
    private void check() {
        file.ifPresent(cacheFile -> cacheFile.refresh(this::toSave));
        long requestedAt = System.nanoTime();
        if (requestedAt - InternalWatchers.confirmedAt(watcher).orElse(openedAt)
                < CallHeaders.MAX_CONFIRMATION_GAP.toNanos()) {
            checkAfter(0);
            return;
        }
        whenDone(syncAsync(), (snapshot, failure) -> {
            long elapsed = System.nanoTime() - requestedAt;
            checkAfter(
                    failure == null
                            ? Math.min(elapsed * MAX_CHECK_SHARE, TimeUnit.SECONDS.toNanos(MAX_CHECK_SECONDS))
                            : 0);
        });
    }

    private void checkAfter(long nanos) {
        if (!closed) {
            long delay = Math.max(TimeUnit.SECONDS.toNanos(MIN_CHECK_SECONDS), nanos);
            CompletableFuture.delayedExecutor(delay, TimeUnit.NANOSECONDS, callbacks)
                    .execute(this::check);
        }
    }

    private SavedSnapshot toSave() {
        return new SavedSnapshot(snapshot, Instant.now().minus(age()));
    }

    /** Stops updating the cache. The newest snapshot can still be read. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            if (admission != null) {
                admission.clear();
            }
        }
        watcher.close();
        file.ifPresent(cacheFile -> cacheFile.close(toSave()));
        ready.cancel(false);
    }

    @Override
    public String toString() {
        return "PrefixCache[" + prefix + ", " + snapshot + (closed ? ", closed]" : "]");
    }
}
