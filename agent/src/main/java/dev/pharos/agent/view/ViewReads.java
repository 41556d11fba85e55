package dev.pharos.agent.view;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pharos.agent.relay.Caller;
import dev.pharos.agent.relay.ReadProbes;
import dev.pharos.agent.relay.ReadProbes.Consistency;
import dev.pharos.agent.relay.ReadProbes.Probe;
import dev.pharos.agent.relay.Upstream;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers range requests from the views of the followed prefixes, for callers that may read the whole prefix. The
 * cluster answers everything else, including all errors.
 *
 * <ul>
 *   <li>A linearizable read asks the cluster for the caller's permission and the current revision, and waits until the
 *       view has that revision.
 *   <li>A serializable read relies on a permission for a second. It waits until the view has every revision that a
 *       local client has been told of, so clients see their own writes.
 *   <li>While no member answers, serializable reads use the last view and the last permission, as a member does that is
 *       cut off from the others.
 * </ul>
 */
public final class ViewReads {
    private static final long PERMISSION_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration AWAY_AFTER = Duration.ofSeconds(1);
    private static final int MAX_PERMISSIONS = 10_000;

    /** A range request of a local client. Exactly one of {@link #answer} and {@link #forward} is called. */
    public interface Read {
        RangeRequest request();

        Caller caller();

        /** Whether the caller prefers an error to an answer while the cluster is away. */
        boolean refusesStale();

        void answer(RangeResponse response);

        /** Passes the request to the cluster. */
        void forward();
    }

    private record Permission(boolean isGranted, long checkedNanos, long authChanges) {}

    private final Upstream upstream;
    private final ReadProbes probes;
    private final List<PrefixView> views;
    private final Cache<Probe, Permission> permissions = Caffeine.newBuilder()
            .maximumSize(MAX_PERMISSIONS)
            .executor(Runnable::run)
            .build();

    /** The permissions that are being checked while the cluster is away. */
    private final Set<Probe> rechecks = new HashSet<>();

    private long authChanges;
    private boolean isClusterAway;
    private long localReads;
    private long staleReads;

    /**
     * Creates the views. They are empty until {@link #start}.
     *
     * @param maxBytes of the keys of one prefix
     */
    public ViewReads(Upstream upstream, ReadProbes probes, List<Bytes> prefixes, long maxBytes) {
        this.upstream = upstream;
        this.probes = probes;
        this.views = prefixes.stream()
                .distinct()
                .map(prefix -> new PrefixView(upstream, prefix, maxBytes))
                .toList();
    }

    public void start() {
        views.forEach(PrefixView::load);
        views.forEach(this::checkAnonymous);
    }

    /** In a cluster without users, this lets a program read during an outage even if it has never read before. */
    private void checkAnonymous(PrefixView view) {
        Probe probe = Probe.of(Caller.ANONYMOUS, view.keys(), Consistency.SERIALIZABLE);
        check(probe, result -> {
            if (result.isUnavailable()) {
                upstream.later(AWAY_AFTER, () -> checkAnonymous(view));
            }
        });
    }

    /** Returns the number of reads that the views have answered. */
    public long localReads() {
        return localReads;
    }

    /** Returns how many of those were answered while the cluster was away. */
    public long staleReads() {
        return staleReads;
    }

    /** Returns the number of views that are receiving their changes. */
    public long liveViews() {
        return views.stream().filter(PrefixView::isLive).count();
    }

    /** Called when a local client may have changed users or roles. The next reads check their permissions again. */
    public void onAuthChanged() {
        authChanges++;
    }

    public void read(Read read) {
        RangeRequest request = read.request();
        KeyRange keys = KeyRange.from(request.getKey(), request.getRangeEnd());
        PrefixView view = findView(keys);
        if (view == null || !SortedEntries.canAnswer(request)) {
            read.forward();
        } else if (request.getSerializable()) {
            readSerializable(read, view);
        } else if (view.isLive()) {
            readLinearizable(read, view);
        } else {
            read.forward();
        }
    }

    private @Nullable PrefixView findView(KeyRange keys) {
        for (PrefixView view : views) {
            if (view.isLoaded() && view.keys().covers(keys)) {
                return view;
            }
        }
        return null;
    }

    private void readLinearizable(Read read, PrefixView view) {
        Probe permission = Probe.of(read.caller(), view.keys(), Consistency.SERIALIZABLE);
        Permission known = permissions.getIfPresent(permission);
        if (known != null && !known.isGranted() && isFresh(known)) {
            read.forward();
            return;
        }
        long changesBefore = authChanges;
        probes.ask(Probe.of(read.caller(), view.keys(), Consistency.LINEARIZABLE), result -> {
            remember(permission, result, changesBefore);
            if (!result.status().isOk()
                    || result.header().getClusterId() != view.header().getClusterId()) {
                read.forward();
                return;
            }
            long revision = result.header().getRevision();
            view.awaitRevision(revision, () -> {
                if (view.hasReached(revision)) {
                    answer(read, view);
                } else {
                    read.forward();
                }
            });
        });
    }

    private void readSerializable(Read read, PrefixView view) {
        Probe probe = Probe.of(read.caller(), view.keys(), Consistency.SERIALIZABLE);
        Permission known = permissions.getIfPresent(probe);
        if (known != null && isFresh(known) && view.isLive()) {
            if (known.isGranted()) {
                answerWhenCurrent(read, view, probe);
            } else {
                read.forward();
            }
        } else if (known != null && isClusterAway) {
            answerStale(read, view, probe);
            if (rechecks.add(probe)) {
                check(probe, result -> rechecks.remove(probe));
            }
        } else {
            checkAndRead(read, view, probe);
        }
    }

    /** The probe may wait for a member much longer than a read should. */
    private void checkAndRead(Read read, PrefixView view, Probe probe) {
        Future<?> timeout = upstream.loop()
                .schedule(
                        () -> {
                            isClusterAway = true;
                            answerStale(read, view, probe);
                        },
                        AWAY_AFTER.toNanos(),
                        TimeUnit.NANOSECONDS);
        check(probe, result -> {
            if (!timeout.cancel(false)) {
                return;
            }
            if (result.isUnavailable()) {
                answerStale(read, view, probe);
            } else if (result.status().isOk() && view.isLive()) {
                answerWhenCurrent(read, view, probe);
            } else {
                read.forward();
            }
        });
    }

    private void answerWhenCurrent(Read read, PrefixView view, Probe probe) {
        long revision = upstream.newestRevision();
        view.awaitRevision(revision, () -> {
            if (view.hasReached(revision)) {
                answer(read, view);
            } else if (view.isLive()) {
                read.forward();
            } else {
                checkAndRead(read, view, probe);
            }
        });
    }

    private void answerStale(Read read, PrefixView view, Probe probe) {
        Permission known = permissions.getIfPresent(probe);
        if (known != null && known.isGranted() && known.authChanges() == authChanges && !read.refusesStale()) {
            staleReads++;
            answer(read, view);
        } else {
            read.forward();
        }
    }

    private void answer(Read read, PrefixView view) {
        Optional<RangeResponse> response = view.read(read.request());
        if (response.isPresent()) {
            localReads++;
            upstream.observeRevision(response.get().getHeader().getRevision());
            read.answer(response.get());
        } else {
            read.forward();
        }
    }

    private boolean isFresh(Permission permission) {
        return permission.authChanges() == authChanges
                && System.nanoTime() - permission.checkedNanos() < PERMISSION_NANOS;
    }

    private void check(Probe probe, Consumer<ReadProbes.Result> callback) {
        long changesBefore = authChanges;
        probes.ask(probe, result -> {
            isClusterAway = result.isUnavailable();
            remember(probe, result, changesBefore);
            callback.accept(result);
        });
    }

    private void remember(Probe probe, ReadProbes.Result result, long changesBefore) {
        if (!result.isUnavailable()) {
            permissions.put(probe, new Permission(result.status().isOk(), System.nanoTime(), changesBefore));
        }
    }
}
