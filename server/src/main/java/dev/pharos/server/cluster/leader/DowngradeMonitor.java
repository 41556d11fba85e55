package dev.pharos.server.cluster.leader;

import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.server.observation.log.ServerLog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * While this member leads, ends a downgrade when all members run the target version. Owned by the timer thread once it
 * is started.
 */
public final class DowngradeMonitor {
    private final MemberContext member;
    private final PeerVersionCollector peerVersions;
    private final ServerLog log;
    private CompletableFuture<Boolean> check = CompletableFuture.completedFuture(false);

    public DowngradeMonitor(MemberContext member, PeerVersionCollector peerVersions, ServerLog log) {
        this.member = member;
        this.peerVersions = peerVersions;
        this.log = log;
    }

    /**
     * Starts the monitor.
     *
     * @param interval between two checks; zero disables them
     */
    public void start(ScheduledExecutorService timer, Duration interval) {
        if (!interval.isZero() && !interval.isNegative()) {
            long nanos = interval.toNanos();
            Future<?> unused = timer.scheduleWithFixedDelay(this::check, nanos, nanos, TimeUnit.NANOSECONDS);
        }
    }

    /** Never throws, because that would end the schedule. */
    private void check() {
        try {
            if (member.isLeader() && state().downgrade().isActive() && check.isDone()) {
                check = peerVersions.collect().thenCompose(this::finishIfReady).exceptionally(this::logFailure);
            }
        } catch (RuntimeException failure) {
            boolean unused = logFailure(failure);
        }
    }

    /** Returns whether the downgrade was finished. */
    private CompletableFuture<Boolean> finishIfReady(PeerVersionCollector.ServerVersions versions) {
        ClusterState cluster = state();
        if (!new ClusterVersionDecision(cluster, versions).isDowngradeFinished()) {
            return CompletableFuture.completedFuture(false);
        }
        log.info("the cluster has been downgraded")
                .with("cluster-version", cluster.downgrade().target())
                .write();
        return member.ownWrites().finishDowngrade().thenApply(cancelled -> true);
    }

    /** The next check tries again. */
    private boolean logFailure(Throwable failure) {
        log.warn("failed to cancel downgrade").with(failure).write();
        return false;
    }

    private ClusterState state() {
        return member.applied().cluster().state();
    }
}
