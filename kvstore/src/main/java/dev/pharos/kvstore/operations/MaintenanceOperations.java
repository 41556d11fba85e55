package dev.pharos.kvstore.operations;

import dev.pharos.kvstore.alarm.Alarm;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.KeyValueHash;
import dev.pharos.raft.core.RaftStatus;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AlarmResponse;
import dev.pharos.wire.proto.etcdserverpb.DefragmentResponse;
import dev.pharos.wire.proto.etcdserverpb.DowngradeInfo;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;
import dev.pharos.wire.proto.etcdserverpb.HashResponse;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.MoveLeaderResponse;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The status of the member, alarms, hashes, defragmentation and leadership transfer. Thread-safe. */
public final class MaintenanceOperations {
    private final MemberContext member;
    private final WriteGate gate;
    private final QuotaEnforcer quota;
    private final StoreMaintenance maintenance;
    private final LeaderTransfer transfer;
    private final Executor worker;

    /**
     * Creates the operations of a member.
     *
     * @param worker runs work that would block an event loop for too long
     */
    public MaintenanceOperations(
            MemberContext member,
            WriteGate gate,
            QuotaEnforcer quota,
            StoreMaintenance maintenance,
            LeaderTransfer transfer,
            Executor worker) {
        this.transfer = transfer;
        this.maintenance = maintenance;
        this.member = member;
        this.gate = gate;
        this.quota = quota;
        this.worker = worker;
    }

    public StatusResponse status() {
        RaftStatus raft = member.status();
        ClusterState cluster = member.cluster();
        return StatusResponse.newBuilder()
                .setHeader(member.header())
                .setVersion(EtcdVersions.SERVER)
                .setDbSize(member.store().fileBytes())
                .setDbSizeInUse(member.store().usedBytes())
                .setDbSizeQuota(quota.quotaBytes())
                .setLeader(raft.leader())
                .setRaftIndex(raft.committed())
                .setRaftTerm(raft.term())
                .setRaftAppliedIndex(raft.applied())
                .setIsLearner(raft.membership().isLearner(member.memberId()))
                .setStorageVersion(EtcdVersions.storageVersionFor(cluster.version()))
                .setDowngradeInfo(DowngradeInfo.newBuilder()
                        .setEnabled(cluster.downgrade().isActive())
                        .setTargetVersion(cluster.downgrade().target()))
                .addAllErrors(errors(raft))
                .build();
    }

    private List<String> errors(RaftStatus raft) {
        List<String> errors = new ArrayList<>();
        if (raft.leader() == 0) {
            errors.add(EtcdError.NO_LEADER.message());
        }
        for (Alarm alarm : member.applied().alarms().active()) {
            // Go's text format of the message omits fields with value 0.
            String raisedBy = alarm.member() == 0 ? "" : "memberID:" + Long.toUnsignedString(alarm.member()) + " ";
            errors.add(raisedBy + "alarm:" + alarm.kind());
        }
        return errors;
    }

    /** Lists, raises or clears alarms. Any user may list them, so unlike in etcd, that does not add a log entry. */
    public CompletionStage<AlarmResponse> alarm(Principal principal, AlarmRequest request) {
        if (Rpc.ALARM.writes(request)) {
            return gate.propose(principal, InternalRaftRequest.newBuilder().setAlarm(request), AlarmResponse.class);
        }
        return member.reads()
                .confirm()
                .thenApply(confirmed -> AlarmResponse.newBuilder()
                        .setHeader(member.header())
                        .addAllAlarms(member.applied().alarms().list(request.getAlarm()))
                        .build());
    }

    /** Starts a defragmentation and returns; the files are rewritten in the background. */
    public CompletionStage<DefragmentResponse> defragment() {
        return CompletableFuture.supplyAsync(
                () -> {
                    member.store().defragment();
                    rewrite();
                    return DefragmentResponse.getDefaultInstance();
                },
                worker);
    }

    private void rewrite() {
        long startNanos = System.nanoTime();
        member.listener().defragmentationStarted();
        maintenance
                .defragment()
                .whenComplete(
                        (done, failure) -> member.listener().defragmentationEnded(System.nanoTime() - startNanos));
    }

    public CompletionStage<HashResponse> hash() {
        return CompletableFuture.supplyAsync(
                () -> {
                    long startNanos = System.nanoTime();
                    int hash = maintenance.hash();
                    member.listener().storeHashed(System.nanoTime() - startNanos);
                    return HashResponse.newBuilder()
                            .setHeader(member.header())
                            .setHash(hash)
                            .build();
                },
                worker);
    }

    public CompletionStage<HashKVResponse> hashKv(long revision) {
        return CompletableFuture.supplyAsync(
                () -> {
                    long startNanos = System.nanoTime();
                    KeyValueHash hash = member.store().hash().hashKv(revision);
                    member.listener().hashedRevision(System.nanoTime() - startNanos);
                    return HashKVResponse.newBuilder()
                            .setHeader(member.header())
                            .setHash(hash.hash())
                            .setCompactRevision(hash.compactRevision())
                            .setHashRevision(hash.revision())
                            .build();
                },
                worker);
    }

    /** Transfers the leadership. This member must be the leader, and the target a started voter. */
    public CompletionStage<MoveLeaderResponse> moveLeader(long target) {
        if (!member.isLeader()) {
            throw new RequestRejectedException(EtcdError.NOT_LEADER);
        }
        ClusterState cluster = member.cluster();
        if (cluster.member(target).filter(MaintenanceOperations::mayLead).isEmpty()) {
            throw new RequestRejectedException(EtcdError.BAD_LEADER_TRANSFEREE);
        }
        CompletionStage<Void> moved =
                target == member.memberId() ? CompletableFuture.completedFuture(null) : transfer.transferTo(target);
        return moved.thenApply(done -> MoveLeaderResponse.getDefaultInstance());
    }

    private static boolean mayLead(ClusterMember candidate) {
        return !candidate.isLearner() && candidate.hasStarted();
    }

    /** Maintenance of the whole store, including everything besides the keys. */
    public interface StoreMaintenance {
        /** Returns a checksum of all data. Takes long. */
        int hash();

        /**
         * Starts rewriting the files without deleted data, unless that is already in progress. Returns immediately; the
         * stage completes when the rewriting has ended, successfully or not.
         */
        CompletionStage<Void> defragment();
    }

    /** Transfers the leadership to another member and waits until that member is the leader. */
    public static final class LeaderTransfer {
        private static final long POLL_INTERVAL_MILLIS = 10;

        private final MemberContext member;
        private final Duration timeout;

        public LeaderTransfer(MemberContext member, Duration timeout) {
            this.member = member;
            this.timeout = timeout;
        }

        /** Fails with a {@link RequestRejectedException} LEADER_TRANSFER_TIMEOUT if the transfer takes too long. */
        public CompletableFuture<Void> transferTo(long target) {
            member.node().transferLeadership(target);
            return awaitLeader(target, System.nanoTime() + timeout.toNanos());
        }

        private CompletableFuture<Void> awaitLeader(long target, long deadlineNanos) {
            if (member.status().leader() == target) {
                return CompletableFuture.completedFuture(null);
            }
            if (System.nanoTime() > deadlineNanos) {
                return CompletableFuture.failedFuture(new RequestRejectedException(EtcdError.LEADER_TRANSFER_TIMEOUT));
            }
            Executor later = CompletableFuture.delayedExecutor(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            return CompletableFuture.runAsync(() -> {}, later)
                    .thenCompose(paused -> awaitLeader(target, deadlineNanos));
        }
    }
}
