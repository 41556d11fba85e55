package dev.pharos.agent.etcd;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pharos.agent.etcd.PassThroughCall.RangeRead;
import dev.pharos.agent.etcd.ReadProbes.Consistency;
import dev.pharos.agent.etcd.ReadProbes.Probe;
import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers range requests from the views of the followed prefixes, for callers that may read the whole prefix. The
 * cluster answers everything else, including all rejections.
 *
 * <ul>
 *   <li>A linearizable read asks the cluster for the caller's permission and the current revision, and waits until the
 *       view has that revision.
 *   <li>A serializable read relies on a permission for a second, for values that were written before the check. It
 *       waits until the view has every revision that a local client has seen, so clients see their own writes.
 *   <li>While no member responds, serializable reads use the last view. The last permission only covers values that
 *       were written before it was checked; in a cluster without users, also those just after.
 * </ul>
 */
final class PrefixViewReader {
    private static final long PERMISSION_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long STALE_PERMISSION_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final Duration UNAVAILABLE_AFTER = Duration.ofSeconds(1);
    private static final Duration BACKGROUND_INTERVAL = Duration.ofMillis(500);
    private static final int PERMISSION_BYTES = 384;

    /** A response refers to the entries of the view. A response without values has entries of its own. */
    private static final int SHARED_ENTRY_BYTES = 8;

    private static final int COPIED_ENTRY_BYTES = 80;

    /**
     * The result of a permission check for a caller and a view.
     *
     * @param revision of the cluster at that time
     * @param askedNanos no later than the check
     */
    private record Permission(boolean isGranted, long revision, long askedNanos, long authChanges) {}

    private final Upstream upstream;
    private final ReadProbes probes;
    private final List<PrefixView> views;
    private final Cache<Probe, Permission> permissions = Caffeine.newBuilder()
            .maximumWeight(AgentMemoryPlan.PERMISSION_CACHE_BYTES)
            .weigher((Probe probe, Permission permission) ->
                    PERMISSION_BYTES + probe.caller().heapBytes())
            .executor(Runnable::run)
            .build();

    private long authChanges;
    private long localReads;
    private long staleReads;

    /** The views are empty until {@link #start}, and each may take {@code maxBytes}. */
    PrefixViewReader(Upstream upstream, ReadProbes probes, List<Bytes> prefixes, long maxBytes) {
        this.upstream = upstream;
        this.probes = probes;
        this.views = prefixes.stream()
                .distinct()
                .map(prefix -> new PrefixView(upstream, prefix, maxBytes))
                .toList();
    }

    void start() {
        views.forEach(PrefixView::load);
        views.forEach(this::checkInBackground);
    }

    /**
     * Detects the end of an outage. In a cluster without users, it also lets a client read during the next outage, even
     * if the client has never read before. Tokens are not checked in the background, because that would keep them from
     * expiring.
     */
    private void checkInBackground(PrefixView view) {
        Probe probe = permissionProbe(CallerCredentials.ANONYMOUS, view);
        Permission known = permissions.getIfPresent(probe);
        Runnable repeat = () -> upstream.later(BACKGROUND_INTERVAL, () -> checkInBackground(view));
        if (known == null
                || upstream.isUnavailable()
                || (known.isGranted() && System.nanoTime() - known.askedNanos() > STALE_PERMISSION_NANOS / 2)) {
            check(probe, probe, result -> repeat.run());
        } else {
            repeat.run();
        }
    }

    private static Probe permissionProbe(CallerCredentials caller, PrefixView view) {
        return Probe.of(caller, view.keys(), Consistency.SERIALIZABLE);
    }

    /** Returns the number of reads that the views have answered. */
    long localReads() {
        return localReads;
    }

    /** Returns how many of those were answered while the cluster was unavailable. */
    long staleReads() {
        return staleReads;
    }

    /** Returns the number of views that are receiving their changes. */
    long liveViews() {
        return views.stream().filter(PrefixView::isLive).count();
    }

    /** Returns the memory that the views take. Thread-safe. */
    long heldBytes() {
        return views.stream().mapToLong(PrefixView::heldBytes).sum();
    }

    /** Returns the reasons why the cluster doesn't let the agent follow prefixes. Thread-safe. */
    List<String> rejections() {
        return views.stream().flatMap(view -> view.rejection().stream()).toList();
    }

    /** Called when a local client may have changed users or roles. The next reads check their permissions again. */
    void onAuthChanged() {
        authChanges++;
    }

    void read(RangeRead read) {
        PrefixView view = findView(keysOf(read));
        if (view == null || !SortedKeyValues.canAnswer(read.request())) {
            read.forward();
            return;
        }
        Probe probe = permissionProbe(read.caller(), view);
        Permission known = permissions.getIfPresent(probe);
        boolean isFresh = known != null
                && known.authChanges() == authChanges
                && System.nanoTime() - known.askedNanos() < PERMISSION_NANOS;
        if (known != null && isFresh && !known.isGranted()) {
            read.forward();
        } else if (!read.request().getSerializable()) {
            readLinearizable(read, view, probe);
        } else if (isFresh && view.isLive()) {
            answerWhenCurrent(read, view, probe);
        } else if (upstream.isUnavailable()) {
            answerStale(read, view, probe);
        } else {
            checkAndRead(read, view, probe);
        }
    }

    private static KeyRange keysOf(RangeRead read) {
        return KeyRange.from(read.request().getKey(), read.request().getRangeEnd());
    }

    private @Nullable PrefixView findView(KeyRange keys) {
        for (PrefixView view : views) {
            if (view.isLoaded() && view.keys().covers(keys)) {
                return view;
            }
        }
        return null;
    }

    private void readLinearizable(RangeRead read, PrefixView view, Probe permission) {
        if (!view.isLive()) {
            read.forward();
            return;
        }
        checkFor(read, Probe.of(read.caller(), view.keys(), Consistency.LINEARIZABLE), permission, result -> {
            long revision = result.header().getRevision();
            if (result.status().getCode() == Status.Code.UNAVAILABLE) {
                read.fail(result.status(), result.trailers());
            } else if (!result.status().isOk()
                    || result.header().getClusterId() != view.header().getClusterId()) {
                read.forward();
            } else {
                awaitRevision(read, view, revision, () -> {
                    if (view.hasReached(revision) && isCovered(read, view, revision)) {
                        answer(read, view.read(read.request()));
                    } else {
                        read.forward();
                    }
                });
            }
        });
    }

    /** Whether a permission at this revision covers the values. Later ones may have been written after a revocation. */
    private static boolean isCovered(RangeRead read, PrefixView view, long revision) {
        return view.header().getRevision() <= revision || !view.hasWriteAfter(keysOf(read), revision);
    }

    private void checkAndRead(RangeRead read, PrefixView view, Probe probe) {
        checkThen(read, view, probe, revision -> answerWhenCurrent(read, view, probe));
    }

    /**
     * The probe may wait for a member much longer than a read should.
     *
     * @param onGranted gets the revision of the check
     */
    private void checkThen(RangeRead read, PrefixView view, Probe probe, LongConsumer onGranted) {
        Runnable giveUp = () -> {
            suspectOutage(read.caller());
            answerStale(read, view, probe);
        };
        Future<?> timeout = upstream.loop().schedule(giveUp, UNAVAILABLE_AFTER.toNanos(), TimeUnit.NANOSECONDS);
        checkFor(read, probe, probe, result -> {
            if (!timeout.cancel(false)) {
                return;
            }
            if (result.isUnavailable()) {
                giveUp.run();
            } else if (result.status().isOk() && view.isLive()) {
                onGranted.accept(result.header().getRevision());
            } else {
                read.forward();
            }
        });
    }

    /** A server may hold up a call because of its token, which must not count as an outage for other callers. */
    private void suspectOutage(CallerCredentials unanswered) {
        if (unanswered.equals(CallerCredentials.ANONYMOUS)) {
            upstream.markUnavailable();
            return;
        }
        probes.ask(Probe.REVISION, result -> {
            if (result.isUnavailable()) {
                upstream.markUnavailable();
            }
        });
    }

    private void answerWhenCurrent(RangeRead read, PrefixView view, Probe probe) {
        long revision = upstream.newestRevision();
        awaitRevision(read, view, revision, () -> {
            if (view.hasReached(revision)) {
                answerIfCovered(read, view, probe);
            } else if (view.isLive()) {
                read.forward();
            } else {
                checkAndRead(read, view, probe);
            }
        });
    }

    private void answerIfCovered(RangeRead read, PrefixView view, Probe probe) {
        if (read.call().isEnded()) {
            return;
        }
        Permission known = permissions.getIfPresent(probe);
        // Read before another check, so that one check is enough even if the keys change all the time.
        Optional<RangeResponse> response = view.read(read.request());
        long readAt = view.header().getRevision();
        if (known != null && known.isGranted() && isCovered(read, view, known.revision())) {
            answer(read, response);
        } else {
            Optional<RangeResponse> held = response.filter(values -> tryHold(read, values));
            checkThen(read, view, probe, checked -> answer(read, held.filter(values -> readAt <= checked)));
        }
    }

    private static boolean tryHold(RangeRead read, RangeResponse response) {
        long entryBytes = read.request().getKeysOnly() ? COPIED_ENTRY_BYTES : SHARED_ENTRY_BYTES;
        return read.call().memory().tryCharge(entryBytes * response.getKvsCount());
    }

    private void answerStale(RangeRead read, PrefixView view, Probe probe) {
        Permission known = permissions.getIfPresent(probe);
        boolean isAllowed = known != null
                && known.isGranted()
                && known.askedNanos() - view.historyStartNanos() >= 0
                && ((read.caller().equals(CallerCredentials.ANONYMOUS)
                                && view.changedNanos() - known.askedNanos() < STALE_PERMISSION_NANOS)
                        || !view.hasWriteAfter(keysOf(read), known.revision()));
        if (isAllowed && !read.rejectsStale()) {
            staleReads++;
            answer(read, view.read(read.request()));
        } else {
            read.forward();
        }
    }

    private void answer(RangeRead read, Optional<RangeResponse> response) {
        if (response.isPresent()) {
            localReads++;
            upstream.observeRevision(response.get().getHeader().getRevision());
            read.answer(response.get());
        } else {
            read.forward();
        }
    }

    private static void awaitRevision(RangeRead read, PrefixView view, long revision, Runnable callback) {
        Consumer<Runnable> retaining = read.call().retaining(Runnable::run);
        view.awaitRevision(revision, () -> retaining.accept(callback));
    }

    private void checkFor(RangeRead read, Probe probe, Probe permission, Consumer<ReadProbes.Result> callback) {
        check(probe, permission, read.call().retaining(callback));
    }

    /** Sends a probe, and caches its result under the key {@code permission}. */
    private void check(Probe probe, Probe permission, Consumer<ReadProbes.Result> callback) {
        long askedNanos = System.nanoTime();
        long changesBefore = authChanges;
        probes.ask(probe, result -> {
            if (!result.isUnavailable()) {
                long revision = result.header().getRevision();
                permissions.put(
                        permission, new Permission(result.status().isOk(), revision, askedNanos, changesBefore));
            }
            callback.accept(result);
        });
    }
}
