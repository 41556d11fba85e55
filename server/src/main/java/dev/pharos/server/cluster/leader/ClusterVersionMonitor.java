package dev.pharos.server.cluster.leader;

import static dev.pharos.wire.internal.DetachedFutures.repeat;

import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.DowngradeTarget;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.raft.model.RoleName;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.server.observation.log.ServerLog;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * While this member leads, keeps the cluster version up to date by the rules of {@link ClusterVersionDecision}, and
 * ends a downgrade when all members run the target version. Logs and reports every change on all members. Owned by the
 * timer thread once it is started.
 */
public final class ClusterVersionMonitor {
    private static final long CHECK_INTERVAL_MILLIS = 100;
    private static final long CHECKS_PER_DECISION = 40;
    private static final long TIMEOUT_SECONDS = 10;

    private final MemberContext member;
    private final PeerVersionCollector peerVersions;
    private final ServerLog log;
    private final Consumer<String> onChange;
    private long checks;
    private boolean wasLeading;
    private CompletableFuture<?> decision = CompletableFuture.completedFuture(null);
    private CompletableFuture<Boolean> downgradeCheck = CompletableFuture.completedFuture(false);
    private String currentVersion = "";

    /**
     * Creates the monitor of a member.
     *
     * @param onChange called with {@code X.Y} each time the cluster version changes
     */
    public ClusterVersionMonitor(
            MemberContext member, PeerVersionCollector peerVersions, ServerLog log, Consumer<String> onChange) {
        this.onChange = onChange;
        this.member = member;
        this.peerVersions = peerVersions;
        this.log = log;
    }

    /**
     * Starts the monitor. The leader of a single-member cluster decides at once, so that it never serves without a
     * version.
     *
     * @param downgradeInterval between two checks for the end of a downgrade; zero disables them
     */
    public void start(ScheduledExecutorService timer, Duration downgradeInterval) throws InterruptedException {
        if (isLeader() && !peerVersions.hasPeers()) {
            await(updateVersion());
        }
        reportChange();
        repeat(timer, this::check, CHECK_INTERVAL_MILLIS, CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        long nanos = downgradeInterval.toNanos();
        if (nanos > 0) {
            repeat(timer, this::checkDowngrade, nanos, nanos, TimeUnit.NANOSECONDS);
        }
    }

    private static void await(CompletableFuture<?> proposal) throws InterruptedException {
        try {
            proposal.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException failure) {
            throw new ServerStartException("cannot set the cluster version: " + failure.getMessage(), failure);
        }
    }

    private void check() {
        try {
            reportChange();
            boolean isLeading = isLeader();
            boolean isDue = checks % CHECKS_PER_DECISION == 0 || (isLeading && !wasLeading);
            checks++;
            wasLeading = isLeading;
            if (isLeading && isDue && decision.isDone()) {
                decision = updateVersion();
            }
        } catch (RuntimeException failure) {
            log.warn("failed to set the cluster version").with(failure).write();
        }
    }

    private void reportChange() {
        String version = state().version();
        if (!version.equals(currentVersion)) {
            log.info(currentVersion.isEmpty() ? "set initial cluster version" : "updated cluster version")
                    .with(
                            "cluster-id",
                            Long.toHexString(member.applied().headerFactory().clusterId()))
                    .with("cluster-version", EtcdVersions.minor(version))
                    .write();
            log.info("enabled capabilities for version")
                    .with("cluster-version", EtcdVersions.minor(version))
                    .write();
            logDowngradeReadiness(version);
            onChange.accept(EtcdVersions.minor(version));
            currentVersion = version;
        }
    }

    private void logDowngradeReadiness(String version) {
        DowngradeTarget downgrade = state().downgrade();
        if (downgrade.isActive() && EtcdVersions.minor(downgrade.target()).equals(EtcdVersions.minor(version))) {
            log.info("The server is ready to downgrade")
                    .with("target-version", downgrade.target())
                    .with("server-version", EtcdVersions.SERVER)
                    .write();
        }
    }

    private CompletableFuture<?> updateVersion() {
        return peerVersions.collect().thenCompose(versions -> {
            ClusterVersionDecision decided = new ClusterVersionDecision(state(), versions);
            decided.downgradeObstacle().ifPresent(this::logObstacle);
            Optional<String> version = decided.nextVersion();
            return version.isPresent()
                    ? member.ownWrites().setClusterVersion(version.get(), versions.lowest())
                    : CompletableFuture.completedFuture(null);
        });
    }

    private void logObstacle(String obstacle) {
        log.error(obstacle)
                .with("downgrade-target", state().downgrade().target())
                .with("cluster-version", state().version())
                .write();
    }

    private boolean isLeader() {
        return member.status().role() == RoleName.LEADER;
    }

    private void checkDowngrade() {
        try {
            if (member.isLeader() && state().downgrade().isActive() && downgradeCheck.isDone()) {
                downgradeCheck = peerVersions
                        .collect()
                        .thenCompose(this::finishDowngradeIfReady)
                        .exceptionally(this::logDowngradeFailure);
            }
        } catch (RuntimeException failure) {
            boolean unused = logDowngradeFailure(failure);
        }
    }

    /** Returns whether the downgrade was finished. */
    private CompletableFuture<Boolean> finishDowngradeIfReady(PeerVersionCollector.ServerVersions versions) {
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
    private boolean logDowngradeFailure(Throwable failure) {
        log.warn("failed to cancel downgrade").with(failure).write();
        return false;
    }

    private ClusterState state() {
        return member.applied().cluster().state();
    }
}
