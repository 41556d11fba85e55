package dev.pharos.agent.compat.consul;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pharos.agent.compat.CompatibilityServer;
import dev.pharos.agent.compat.GuardedView;
import dev.pharos.agent.compat.User;
import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.client.Client;
import dev.pharos.client.kv.AsyncKv;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.runtime.budget.FairQueue;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys on behalf of users, and gives each result its index: the revision of the last put or deletion in it.
 * The store doesn't remember deletions, so they are found by comparing each read with the previous one. All queries of
 * a user for the same keys share their reads and one watch. Belongs to the event loop.
 */
final class FollowedKeys {
    /**
     * The flags of a key are in the key with this suffix, which the same grant of a prefix covers. The flags apply only
     * if both were written together, so a put of any client resets them, as in Consul.
     */
    static final Bytes FLAGS = Bytes.fromUtf8("\0flags");

    private static final int MAX_FLAGS_DIGITS = 20;
    private static final int MAX_RUNNING_READS = 8;
    private static final long READ_SECONDS = 10;
    private static final long RETRY_SECONDS = 1;
    private static final long LINGER_SECONDS = 2;
    private static final int OBJECT_BYTES = 200;
    private static final int FOLLOWER_BYTES = 2000;

    /** Longer than a query waits. */
    private static final Duration MAX_UNUSED = Duration.ofMinutes(15);

    /** @param client identifies the user */
    record Selection(Client client, KeyRange keys, boolean hasValues) {}

    /**
     * The result of a read.
     *
     * @param pairs all pairs in the range
     * @param flags the flag keys that the user may read
     */
    record Listing(long revision, long index, List<KeyValue> pairs, Map<Bytes, KeyValue> flags) {
        Listing withIndex(long other) {
            return new Listing(revision, other, pairs, flags);
        }

        /** Returns the bits of an unsigned number. */
        long flagsOf(KeyValue pair) {
            KeyValue side = flags.get(pair.key().concat(FLAGS));
            try {
                return side != null && side.modRevision() == pair.modRevision()
                        ? Long.parseUnsignedLong(side.value().toUtf8())
                        : 0;
            } catch (NumberFormatException foreign) {
                return 0;
            }
        }

        private long lastPut() {
            return pairs.stream().mapToLong(KeyValue::modRevision).max().orElse(0);
        }

        int bytes() {
            return pairs.stream()
                    .mapToInt(pair ->
                            OBJECT_BYTES + pair.key().length() + pair.value().length())
                    .sum();
        }
    }

    private final ScheduledExecutorService loop;
    private final ParkedQueries parked;
    private final GuardedView view;
    private final Cache<Selection, Follower> followers;

    /** Clients are served round-robin, so one user's reads do not delay other users. */
    private final FairQueue<Client, Follower> waiting = new FairQueue<>();

    private int runningReads;

    /** @param view tells whether the cluster is unavailable */
    FollowedKeys(CompatibilityServer server, ParkedQueries parked, GuardedView view) {
        this.loop = server.loop();
        this.parked = parked;
        this.view = view;
        this.followers = Caffeine.newBuilder()
                .maximumWeight(AgentMemoryPlan.FOLLOWED_KEY_BYTES)
                .<Selection, Follower>weigher((selection, follower) ->
                        FOLLOWER_BYTES + (follower.listing == null ? 0 : follower.listing.bytes()))
                .expireAfterAccess(MAX_UNUSED)
                .executor(Runnable::run)
                .<Selection, Follower>evictionListener(
                        (selection, follower, cause) -> loop.execute(Objects.requireNonNull(follower)::forget))
                .build();
        server.memory().measure("followed-keys", followers);
    }

    /** Reads a key and its flags, or a prefix. */
    static CompletableFuture<Listing> fetch(User user, KeyRange keys, boolean hasValues) {
        Get get = hasValues ? Get.range(keys) : Get.range(keys).keysOnly();
        AsyncKv kv = user.client().kv().async();
        Bytes side = keys.key().concat(FLAGS);
        if (keys.isSingle() && user.permissions().mayRead(KeyRange.single(side))) {
            return kv.commit(Txn.of(get, Get.key(side)))
                    .thenApply(both -> listingOf(
                            both.revision(),
                            both.get(0).keyValues(),
                            both.get(1).keyValues()));
        }
        return kv.get(get).thenApply(found -> listingOf(found.revision(), found.keyValues(), found.keyValues()));
    }

    private static Listing listingOf(long revision, List<KeyValue> pairs, List<KeyValue> withFlags) {
        return new Listing(
                revision,
                revision,
                pairs,
                withFlags.stream()
                        .filter(pair ->
                                pair.key().endsWith(FLAGS) && pair.value().length() <= MAX_FLAGS_DIGITS)
                        .collect(Collectors.toMap(KeyValue::key, pair -> pair)));
    }

    Follower follow(User user, KeyRange keys, boolean hasValues) {
        Follower follower = followers.get(new Selection(user.client(), keys, hasValues), Follower::new);
        follower.user = user;
        return follower;
    }

    private void startReads() {
        while (runningReads < MAX_RUNNING_READS) {
            Follower follower = waiting.poll();
            if (follower == null) {
                return;
            }
            follower.startRead();
        }
    }

    /** What one user has read of one key or prefix. */
    final class Follower {
        /** The same index means the same keys only for one follower. */
        final Object identity = new Object();

        private final Selection selection;
        private @Nullable User user;
        private @Nullable Listing listing;

        /** Whether a client has received the index. Until then, the index may still be lowered. */
        private boolean isIndexShown;

        /** The read that has not been sent yet. A read in flight may miss a write that a new caller has seen. */
        private @Nullable CompletableFuture<Listing> nextRead;

        private boolean isReading;
        private boolean isRefreshQueued;
        private boolean isForgotten;
        private @Nullable Watcher watcher;
        private Future<?> idleStop = completedFuture(null);

        private Follower(Selection selection) {
            this.selection = selection;
        }

        /** Answers a query, which may block. */
        CompletableFuture<Listing> query(ConsulRequest call, ConsulRequest.Wait wait) {
            boolean isKnown = listing != null
                    && listing.index() == wait.index()
                    && call.user().permissions().mayRead(selection.keys());
            CompletableFuture<Listing> first = isKnown
                    ? completedFuture(listing)
                    : readOrKeep(call, wait.isStale()).thenCompose(read -> compareWith(wait.index(), read));
            return first.thenCompose(known -> {
                isIndexShown = true;
                if (latest().index() > wait.index()) {
                    return completedFuture(latest());
                }
                CompletableFuture<Void> woken = parked.park(this, wait, call.request());
                watch();
                return woken.whenComplete((done, gone) -> stopWatchSoon())
                        .thenCompose(done -> latest().index() > wait.index()
                                ? completedFuture(latest())
                                : readOrKeep(call, !wait.isConsistent()));
            });
        }

        private Listing latest() {
            return Objects.requireNonNull(listing);
        }

        private CompletableFuture<Listing> readOrKeep(ConsulRequest call, boolean acceptsOld) {
            boolean mayKeep =
                    acceptsOld && listing != null && call.user().permissions().mayRead(selection.keys());
            if (mayKeep && !view.outageDuration().isZero()) {
                return completedFuture(latest());
            }
            return read().exceptionallyCompose(failure -> mayKeep && CompatibilityServer.isOutage(failure)
                    ? completedFuture(latest())
                    : CompletableFuture.failedFuture(failure));
        }

        /**
         * A client's index may be from another agent, or from before a restart. If no key is newer than it, the number
         * of keys at that revision tells whether one was deleted since. Spring refreshes at each new index.
         */
        private CompletableFuture<Listing> compareWith(long index, Listing read) {
            boolean isExact = selection.keys().isSingle() && !read.pairs().isEmpty();
            if (isExact
                    || index == 0
                    || index == read.index()
                    || index < read.lastPut()
                    || index > read.revision()
                    || (index < read.index() && isIndexShown)) {
                return completedFuture(read);
            }
            AsyncKv kv = selection.client().kv().async();
            return kv.get(Get.range(selection.keys()).countOnly().atRevision(index))
                    .handleAsync(
                            (then, compacted) -> {
                                boolean isSame = compacted == null
                                        && then.count() == read.pairs().size();
                                if (!isSame && latest().index() <= index) {
                                    accept(latest().withIndex(latest().revision()));
                                } else if (isSame
                                        && !isIndexShown
                                        && latest().index() == read.index()
                                        && index < read.index()) {
                                    listing = latest().withIndex(index);
                                }
                                return latest();
                            },
                            loop);
        }

        private CompletableFuture<Listing> read() {
            CompletableFuture<Listing> read = nextRead;
            if (read == null) {
                CompletableFuture<Listing> added = new CompletableFuture<>();
                read = added;
                nextRead = added;
                Future<?> timeout = loop.schedule(
                        () -> added.completeExceptionally(new TimeoutException()), READ_SECONDS, TimeUnit.SECONDS);
                whenDone(added, (done, failure) -> timeout.cancel(false));
                if (!isReading) {
                    enqueue();
                }
            }
            return read;
        }

        private void enqueue() {
            waiting.add(selection.client(), this);
            startReads();
        }

        private void startRead() {
            CompletableFuture<Listing> read = Objects.requireNonNull(nextRead);
            nextRead = null;
            isRefreshQueued = false;
            if (read.isDone()) {
                return;
            }
            isReading = true;
            runningReads++;
            whenDone(
                    fetch(Objects.requireNonNull(user), selection.keys(), selection.hasValues()),
                    (found, failure) -> {
                        isReading = false;
                        runningReads--;
                        if (nextRead != null) {
                            enqueue();
                        }
                        startReads();
                        if (failure == null) {
                            accept(found.withIndex(indexOf(found)));
                            read.complete(latest());
                        } else {
                            read.completeExceptionally(failure);
                        }
                    },
                    loop);
        }

        /** Clients use the index of a single key for {@code cas}, so it is exactly that of the key. */
        private long indexOf(Listing found) {
            if (selection.keys().isSingle() && !found.pairs().isEmpty()) {
                return found.lastPut();
            }
            Listing old = listing;
            if (old == null || old.revision() > found.revision()) {
                return found.revision();
            }
            long survivors = found.pairs().stream()
                    .filter(pair -> pair.createRevision() <= old.revision())
                    .count();
            return survivors < old.pairs().size() ? found.revision() : Math.max(old.index(), found.lastPut());
        }

        /** An index falls only if the store was restored, which wakes all queries. */
        private void accept(Listing next) {
            Listing old = listing;
            listing = next;
            if (old == null || old.index() != next.index()) {
                followers.asMap().replace(selection, this, this);
                parked.wake(this, old != null && old.index() > next.index() ? Long.MAX_VALUE : next.index());
            }
        }

        private void watch() {
            if (isForgotten) {
                detach(loop.schedule(this::forget, RETRY_SECONDS, TimeUnit.SECONDS));
            } else if (watcher == null) {
                WatchOptions options = WatchOptions.range(selection.keys())
                        .fromRevision(latest().revision() + 1)
                        .failOnCompaction()
                        .failOnRejection()
                        .withMaxRevisionBytes(AgentMemoryPlan.MAX_KEY_READ_BYTES);
                watcher = selection.client().watchAsync(options, new Changes());
            }
        }

        private final class Changes implements WatchListener {
            @Override
            public void onEvents(WatchBatch batch) {
                loop.execute(Follower.this::refresh);
            }

            @Override
            public void onEnd(CallFailedException reason) {
                if (!loop.isShutdown()) {
                    detach(loop.schedule(Follower.this::restart, RETRY_SECONDS, TimeUnit.SECONDS));
                }
            }
        }

        private void restart() {
            stopWatch();
            refresh();
        }

        /** The watch stops at the first change that no query waits for. After a rejection, each query reads again. */
        private void refresh() {
            if (!parked.isWaitedFor(this)) {
                stopWatch();
            } else if (!isRefreshQueued) {
                isRefreshQueued = true;
                whenDone(read(), (read, failure) -> {
                    if (failure != null
                            && !(CompletionCause.of(failure) instanceof CallFailedException call
                                    && !call.isTransient())) {
                        detach(loop.schedule(this::refresh, RETRY_SECONDS, TimeUnit.SECONDS));
                    } else if (failure != null) {
                        stopWatch();
                        parked.wake(this, Long.MAX_VALUE);
                    } else if (parked.isWaitedFor(this)) {
                        watch();
                    }
                });
            }
        }

        /** A client usually asks again at once. */
        private void stopWatchSoon() {
            if (!parked.isWaitedFor(this)) {
                idleStop.cancel(false);
                idleStop = loop.schedule(this::stopWatchIfIdle, LINGER_SECONDS, TimeUnit.SECONDS);
            }
        }

        private void stopWatchIfIdle() {
            if (!parked.isWaitedFor(this)) {
                stopWatch();
            }
        }

        private void stopWatch() {
            if (watcher != null) {
                watcher.close();
                watcher = null;
            }
        }

        /** A blocking query may return early without a change. */
        private void forget() {
            isForgotten = true;
            stopWatch();
            parked.wake(this, Long.MAX_VALUE);
        }
    }
}
