package dev.pharos.server.cluster.leader;

import dev.pharos.kvstore.operations.MaintenanceOperations.LeaderTransfer;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.operations.PeerReachability;
import dev.pharos.raft.core.RaftStatus;
import dev.pharos.raft.model.MemberSet;
import dev.pharos.raft.model.RoleName;
import dev.pharos.server.config.resources.ComponentOptions;
import dev.pharos.server.observation.log.ServerLog;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Transfers leadership before a leader stops, so that the other members need no election. */
public final class ShutdownLeaderTransfer {
    private final MemberContext member;
    private final PeerReachability reachability;
    private final ComponentOptions componentOptions;
    private final ServerLog log;

    public ShutdownLeaderTransfer(
            MemberContext member, PeerReachability reachability, ComponentOptions componentOptions, ServerLog log) {
        this.member = member;
        this.reachability = reachability;
        this.componentOptions = componentOptions;
        this.log = log;
    }

    public void run() throws InterruptedException {
        RaftStatus status = member.status();
        String self = Long.toHexString(member.memberId());
        if (status.role() != RoleName.LEADER) {
            log.info("skipped leadership transfer; local server is not leader")
                    .with("local-member-id", self)
                    .with("current-leader-member-id", Long.toHexString(status.leader()))
                    .write();
        } else if (status.membership().voters().equals(MemberSet.of(member.memberId()))) {
            log.info("skipped leadership transfer for single voting member cluster")
                    .with("local-member-id", self)
                    .write();
        } else {
            transfer(status, self);
        }
    }

    private void transfer(RaftStatus status, String self) throws InterruptedException {
        long timeout = componentOptions.requestTimeout().toMillis();
        try {
            Optional<Long> successor = successor(status, timeout);
            if (successor.isEmpty()) {
                log.warn("leadership transfer failed")
                        .with("local-member-id", self)
                        .write();
                return;
            }
            new LeaderTransfer(member, componentOptions.requestTimeout())
                    .transferTo(successor.get())
                    .get(2 * timeout, TimeUnit.MILLISECONDS);
            log.info("leadership transfer finished")
                    .with("local-member-id", self)
                    .with("old-leader-member-id", self)
                    .with("new-leader-member-id", Long.toHexString(successor.get()))
                    .write();
        } catch (ExecutionException | TimeoutException failure) {
            log.warn("leadership transfer failed")
                    .with("local-member-id", self)
                    .with("error", String.valueOf(failure.getMessage()))
                    .write();
        }
    }

    /** The reachable voter with the longest log. */
    private Optional<Long> successor(RaftStatus status, long timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        return member.node().peers().get(timeout, TimeUnit.MILLISECONDS).peers().stream()
                .filter(peer -> status.membership().voters().contains(peer.member()))
                .filter(peer -> reachability.isReachable(peer.member()))
                .max(Comparator.comparingLong(RaftStatus.Peer::match))
                .map(RaftStatus.Peer::member);
    }
}
