package dev.pharos.server.diagnostics;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.repeat;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.apply.ReplicatedState;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.operations.PeerReachability;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.cluster.peer.PeerClient.PeerRejectedException;
import dev.pharos.wire.internal.CompletionCause;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Observes the cluster, and keeps the times of revisions for automatic compaction. It samples this
 * member once a second, and asks the others for their reports only on demand. Thread-safe.
 */
public final class ClusterMonitor implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ClusterMonitor.class.getName());
    private static final int MAX_SNAPSHOTS = 256;
    private static final long POLL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long POLL_WAIT_MILLIS = 250;
    private static final long DOCTOR_WAIT_MILLIS = 3000;
    private static final CompletableFuture<?> COMPLETED = CompletableFuture.completedFuture(null);

    private final MemberContext member;
    private final MemberReporter reporter;
    private final PeerClient peers;
    private final PeerReachability reachability;
    private final RevisionTimeline timeline;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("cluster-monitor", true));
    private final Map<Long, MemberStatus> statuses = new ConcurrentHashMap<>();

    /** The last request to each member. Changed under the lock of {@code this}. */
    private final Map<Long, CompletableFuture<?>> requests = new ConcurrentHashMap<>();

    /** Oldest first. */
    @GuardedBy("this")
    private final Deque<ClusterSnapshot> snapshots = new ArrayDeque<>();

    @GuardedBy("this")
    private long lastPollNanos = System.nanoTime() - POLL_INTERVAL_NANOS;

    @GuardedBy("this")
    private CompletableFuture<?> lastPoll = CompletableFuture.completedFuture(null);

    /**
     * The last response of a member.
     *
     * @param report empty for an etcd member, which only reports its version
     */
    public record MemberStatus(String version, Optional<MemberReport> report, long receivedMillis) {
        /** A member whose response is older than ten seconds may have recovered since. */
        boolean isCurrent(ClusterSnapshot cluster) {
            return cluster.sinceMillis() - receivedMillis < 10_000;
        }

        static MemberStatus of(MemberReport report) {
            return new MemberStatus(report.version(), Optional.of(report), System.currentTimeMillis());
        }
    }

    public ClusterMonitor(
            MemberContext member,
            MemberReporter reporter,
            PeerClient peers,
            PeerReachability reachability,
            Path timelineFile) {
        this.member = member;
        this.reporter = reporter;
        this.peers = peers;
        this.reachability = reachability;
        this.timeline = new RevisionTimeline(timelineFile);
    }

    /**
     * Starts to sample. Call it when the member has applied its log, or old revisions get the time of the start.
     *
     * @param afterSample runs after each sample, never concurrently
     * @param shortenedBy returns the writer for which this member has recently shortened the history
     */
    public void start(Runnable afterSample, Supplier<Optional<String>> shortenedBy) {
        timeline.load(member.store().revision());
        reporter.start(hasOldData());
        sample(afterSample, shortenedBy);
        repeat(thread, () -> sample(afterSample, shortenedBy), 1, 1, TimeUnit.SECONDS);
    }

    private void sample(Runnable afterSample, Supplier<Optional<String>> shortenedBy) {
        try {
            ClusterSnapshot current = current();
            addSnapshot(current);
            timeline.sample(member.store().revision(), current.sinceMillis());
            reporter.setHistory(
                    timeline.ageOf(member.store().compactRevision(), current.sinceMillis()), shortenedBy.get());
            reporter.sample(hasOldData());
            afterSample.run();
        } catch (RuntimeException failure) {
            LOG.log(System.Logger.Level.WARNING, "a periodic health check of this member failed", failure);
        }
    }

    private boolean hasOldData() {
        return timeline.revisionAgo(ClusterRules.BACKUP_INTERVAL) > 1;
    }

    private synchronized void addSnapshot(ClusterSnapshot current) {
        if (snapshots.isEmpty() || !snapshots.getLast().hasSameState(current)) {
            snapshots.add(current);
        }
        if (snapshots.size() > MAX_SNAPSHOTS) {
            snapshots.remove();
        }
    }

    MemberReporter reporter() {
        return reporter;
    }

    public RevisionTimeline timeline() {
        return timeline;
    }

    public ClusterSnapshot current() {
        ReplicatedState state = member.applied();
        List<ClusterMember> members = state.cluster().state().sorted();
        Set<Long> unreachable = members.stream()
                .map(ClusterMember::id)
                .filter(id -> id != member.memberId() && !reachability.isReachable(id))
                .collect(Collectors.toUnmodifiableSet());
        return new ClusterSnapshot(
                System.currentTimeMillis(),
                member.status().leader(),
                members,
                unreachable,
                Set.copyOf(state.alarms().active()),
                member.auth());
    }

    /** Returns the last changes of the cluster since this member started, up to a time, oldest first. */
    public synchronized List<ClusterSnapshot> snapshotsUntil(long millis) {
        return snapshots.stream()
                .filter(snapshot -> snapshot.sinceMillis() <= millis)
                .toList();
    }

    /** Returns the last status of each member that has responded. Blocks briefly if a new poll is due. */
    public Map<Long, MemberStatus> statuses() throws InterruptedException {
        try {
            poll().get();
        } catch (ExecutionException impossible) {
            throw new IllegalStateException("a poll ignores the failures of members", impossible);
        }
        return Map.copyOf(statuses);
    }

    /** Waits longer than {@link #statuses} does, and returns the connected members that have still not responded. */
    public List<ClusterMember> findSilentMembers() {
        ClusterSnapshot before = current();
        askMembersWithoutStatus(before);
        CompletableFuture.allOf(requests.values().toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, DOCTOR_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        ClusterSnapshot after = current();
        return before.members().stream()
                .filter(each -> !before.unreachable().contains(each.id()) && lacksStatus(each, after))
                .toList();
    }

    /** A member that has connected since the last poll has not been asked yet. */
    private synchronized void askMembersWithoutStatus(ClusterSnapshot cluster) {
        detach(poll());
        cluster.members().stream().filter(each -> lacksStatus(each, cluster)).forEach(this::askUnlessPending);
    }

    private boolean lacksStatus(ClusterMember peer, ClusterSnapshot cluster) {
        MemberStatus last = statuses.get(peer.id());
        return !cluster.unreachable().contains(peer.id()) && (last == null || !last.isCurrent(cluster));
    }

    private synchronized CompletableFuture<?> poll() {
        if (System.nanoTime() - lastPollNanos >= POLL_INTERVAL_NANOS) {
            lastPollNanos = System.nanoTime();
            ClusterSnapshot cluster = current();
            statuses.keySet()
                    .retainAll(cluster.members().stream().map(ClusterMember::id).toList());
            requests.values().removeIf(CompletableFuture::isDone);
            statuses.put(member.memberId(), MemberStatus.of(reporter.report()));
            List<CompletableFuture<?>> responses = new ArrayList<>();
            for (ClusterMember peer : cluster.members()) {
                if (peer.id() != member.memberId() && !cluster.unreachable().contains(peer.id())) {
                    askUnlessPending(peer).ifPresent(responses::add);
                }
            }
            lastPoll = CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
                    .completeOnTimeout(null, POLL_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        }
        return lastPoll;
    }

    /** Returns the new request, or nothing if the member has yet to respond to an earlier one. */
    private synchronized Optional<CompletableFuture<?>> askUnlessPending(ClusterMember peer) {
        if (!requests.getOrDefault(peer.id(), COMPLETED).isDone()) {
            return Optional.empty();
        }
        CompletableFuture<?> response = requestStatus(peer);
        requests.put(peer.id(), response);
        return Optional.of(response);
    }

    /** A member that does not respond keeps its last status, which becomes outdated. */
    private CompletableFuture<?> requestStatus(ClusterMember peer) {
        return peers.report(peer)
                .thenApply(json -> MemberStatus.of(MemberReporter.parse(json)))
                .exceptionallyCompose(noReport -> !(CompletionCause.of(noReport) instanceof PeerRejectedException)
                        ? CompletableFuture.failedFuture(noReport)
                        : peers.version(peer)
                                .thenApply(version -> new MemberStatus(
                                        "etcd " + version, Optional.empty(), System.currentTimeMillis())))
                .thenAccept(status -> statuses.put(peer.id(), status))
                .handle((stored, failure) -> null);
    }

    /** Runs tasks between the samples. A hung disk can block them, because each sample writes the timeline. */
    public ScheduledExecutorService executor() {
        return thread;
    }

    /** Waits for a sample in progress, because it uses the store and the data directory. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            thread.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
