package dev.pharos.server.cluster.leader;

import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.operations.PeerReachability;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.error.EtcdError;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Publishes this member's name and client URLs to the cluster when it starts. */
public final class MemberPublisher {
    private static final long TIMEOUT_SECONDS = 10;

    private final MemberContext member;
    private final PeerVersionCollector peerVersions;
    private final ServerOptions options;
    private final ServerLog log;

    public MemberPublisher(
            MemberContext member, PeerVersionCollector peerVersions, ServerOptions options, ServerLog log) {
        this.peerVersions = peerVersions;
        this.member = member;
        this.options = options;
        this.log = log;
    }

    /**
     * Waits a few seconds for the name and client URLs to be published, which also proves that this member can serve.
     * Without a quorum, logs the failure and returns false.
     */
    public boolean tryPublish() throws InterruptedException {
        Failpoint.BEFORE_PUBLISHING.hit();
        String name = options.member().name();
        List<String> urls = options.member().urls().advertiseClient().stream()
                .map(ServerUrl::toString)
                .toList();
        if (!publish(name, urls)) {
            log.warn("failed to publish local member to cluster through raft")
                    .with("local-member-id", Long.toHexString(member.memberId()))
                    .with("publish-timeout", Duration.ofSeconds(TIMEOUT_SECONDS))
                    .with("leader", Long.toHexString(member.status().leader()))
                    .write();
            return false;
        }
        log.info("published local member to cluster through raft")
                .with("local-member-id", Long.toHexString(member.memberId()))
                .with("local-member-attributes", "{Name:" + name + " ClientURLs:" + urls + "}")
                .with(
                        "cluster-id",
                        Long.toHexString(member.applied().headerFactory().clusterId()))
                .write();
        return true;
    }

    /** Describes in one sentence why this member does not serve yet. */
    public String describeWait(PeerReachability peers) {
        List<String> missing = member.applied().cluster().state().sorted().stream()
                .filter(other ->
                        other.id() != member.memberId() && !other.isLearner() && !peers.isReachable(other.id()))
                .map(other -> other.hasStarted() ? other.name() : String.join(",", other.peerUrls()))
                .sorted()
                .toList();
        String forQuorum = missing.isEmpty() ? "a leader election" : String.join(" and ", missing);
        return "Member " + options.member().name() + " is running, but is waiting for "
                + (member.status().leader() == 0 ? forQuorum : "log entries from the leader");
    }

    /** A learner doesn't serve linearizable reads to clients, but it may use them itself. */
    private boolean publish(String name, List<String> urls) throws InterruptedException {
        if (!succeeds(member.reads().confirm())) {
            return false;
        }
        ClusterState cluster = member.applied().cluster().state();
        boolean isPublished = cluster.member(member.memberId())
                .filter(published ->
                        published.name().equals(name) && published.clientUrls().equals(urls))
                .isPresent();
        return isPublished
                || succeeds(lowestVersion(cluster)
                        .thenCompose(version ->
                                member.ownWrites().publishAttributes(member.memberId(), name, urls, version)));
    }

    /**
     * The lowest version in the cluster, which decides the format of the request. etcd 3.4 cannot apply the new format,
     * and etcd 3.7 ignores the old format.
     */
    private CompletableFuture<String> lowestVersion(ClusterState cluster) {
        String version = cluster.version();
        if (version.isEmpty()) {
            return peerVersions.collect().thenApply(PeerVersionCollector.ServerVersions::lowest);
        }
        if (!version.equals(EtcdVersions.LOWEST_CLUSTER)) {
            return CompletableFuture.completedFuture(version);
        }
        // This version is a placeholder until the leader has reached all founders. A founder that does not respond
        // may be an old etcd, so the old format remains the choice unless a newer etcd is present.
        return peerVersions
                .collect()
                .thenApply(found ->
                        EtcdVersions.isBelow(EtcdVersions.CLUSTER, found.highest()) ? found.lowest() : version);
    }

    private static boolean succeeds(CompletableFuture<?> step) throws InterruptedException {
        try {
            step.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException | TimeoutException retried) {
            if (retried.getCause() instanceof RequestRejectedException rejection
                    && rejection.error() == EtcdError.STOPPED) {
                throw new ServerStartException("the member stopped before it could join its cluster", retried);
            }
            return false;
        }
    }
}
