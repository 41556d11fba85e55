package dev.pharos.kvstore.apply;

import com.google.protobuf.Message;
import dev.pharos.kvstore.alarm.Alarm.Kind;
import dev.pharos.kvstore.alarm.AlarmStore;
import dev.pharos.kvstore.cluster.ClusterStateStore;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.mvcc.ReadMeter;
import dev.pharos.kvstore.mvcc.WriteTxn;
import dev.pharos.kvstore.validation.TxnValidator;
import dev.pharos.raft.model.EntryId;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.ApplyLimits;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.CompactionResponse;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import java.util.concurrent.CompletableFuture;

/** Applies commands one after the other. A rejected command changes nothing. */
final class CommandExecutor {
    private final MvccStore store;
    private final LeaseStore leases;
    private final AlarmStore alarms;
    private final LeaseCommands leaseCommands;
    private final ClusterCommands clusterCommands;
    private final AuthCommands authCommands;
    private final ResponseHeaderFactory headerFactory;
    private final ClusterStateStore cluster;
    private final AppliedStateWriter persistence;

    /** The total of all commands so far. */
    private final ReadMeter reads = ReadMeter.unlimited();

    CommandExecutor(ReplicatedState parts) {
        this.store = parts.store();
        this.leases = parts.leases();
        this.alarms = parts.alarms();
        this.cluster = parts.cluster();
        this.persistence = parts.persistence();
        this.headerFactory = parts.headerFactory();
        this.leaseCommands = new LeaseCommands(parts.leases(), parts.auth(), parts.persistence());
        this.authCommands = new AuthCommands(parts.auth(), parts.leases());
        this.clusterCommands = new ClusterCommands(parts.cluster(), parts.alarms());
    }

    /** @param awaited whether a caller waits for the response; otherwise nothing is read for it */
    AppliedResult execute(InternalRaftRequest request, EntryId entry, boolean awaited) {
        WriteTxn txn = store.begin();
        try {
            checkAlarms(request);
            checkLimits(request, txn);
            authCommands.authorize(request);
            return dispatch(request, new CommandContext(txn, entry, headerFactory, awaited));
        } catch (RequestRejectedException rejected) {
            return AppliedResult.rejected(rejected);
        } finally {
            txn.end();
        }
    }

    ReadMeter reads() {
        return reads;
    }

    /** Returns whether the limits of an entry hold. A member that was added after the proposal might ignore them. */
    boolean areInForce(ApplyLimits limits) {
        return limits.getMembership() == cluster.state().membershipChecksum();
    }

    private void checkLimits(InternalRaftRequest request, WriteTxn txn) {
        if (request.hasLimits() && areInForce(request.getLimits())) {
            try {
                ApplyCost.check(request, request.getLimits(), txn.index(), leases);
            } catch (RequestRejectedException excessive) {
                persistence.saveLimitEnforced();
                throw excessive;
            }
        }
    }

    /** Alarms are also raised by log entries, so all members reject the same commands. */
    private void checkAlarms(InternalRaftRequest request) {
        if (alarms.active().isEmpty()) {
            return;
        }
        if (alarms.isActive(Kind.CORRUPT) && touchesData(request)) {
            throw new RequestRejectedException(EtcdError.CORRUPT);
        }
        if (alarms.isActive(Kind.NOSPACE) && needsSpace(request)) {
            throw new RequestRejectedException(EtcdError.NO_SPACE);
        }
    }

    private static boolean touchesData(InternalRaftRequest request) {
        return request.hasPut()
                || request.hasRange()
                || request.hasDeleteRange()
                || request.hasTxn()
                || request.hasCompaction()
                || request.hasLeaseGrant()
                || request.hasLeaseRevoke();
    }

    private static boolean needsSpace(InternalRaftRequest request) {
        return request.hasPut()
                || request.hasLeaseGrant()
                || (request.hasTxn() && TxnValidator.hasPut(request.getTxn()));
    }

    private AppliedResult dispatch(InternalRaftRequest request, CommandContext command) {
        if (request.hasPut() || request.hasTxn() || request.hasDeleteRange() || request.hasRange()) {
            return executeOnKeys(request, command);
        }
        if (request.hasCompaction()) {
            return compact(request.getCompaction(), command);
        }
        return leaseCommands
                .execute(request, command)
                .or(() -> clusterCommands.execute(request, command))
                .or(() -> authCommands.execute(request, command))
                .orElse(AppliedResult.EMPTY);
    }

    private AppliedResult executeOnKeys(InternalRaftRequest request, CommandContext command) {
        ReadMeter responseReads = request.hasLimits()
                ? new ReadMeter(
                        request.getLimits().getVisitedKeys(),
                        request.getLimits().getReadBytes())
                : new ReadMeter(ApplyCost.MAX_VISITED_KEYS, store.memoryLimits().txnReadBytes());
        KvCommandExecutor executor =
                new KvCommandExecutor(command.txn(), leases, command.isAwaited(), reads, responseReads);
        Message response = responseOf(request, executor, command);
        reads.add(responseReads.keys(), responseReads.bytes());
        return responseReads.isExceeded()
                ? AppliedResult.rejected(RequestRejectedException.responseDropped())
                : AppliedResult.of(response);
    }

    private static Message responseOf(InternalRaftRequest request, KvCommandExecutor executor, CommandContext command) {
        if (request.hasPut()) {
            executor.check(request.getPut());
            return executor.put(request.getPut()).setHeader(command.header()).build();
        }
        if (request.hasTxn()) {
            return executor.txn(request.getTxn()).setHeader(command.header()).build();
        }
        if (request.hasDeleteRange()) {
            return executor.delete(request.getDeleteRange())
                    .setHeader(command.header())
                    .build();
        }
        return executor.range(request.getRange()).toBuilder()
                .setHeader(command.header())
                .build();
    }

    private AppliedResult compact(CompactionRequest request, CommandContext command) {
        CompletableFuture<?> removed = store.compact(request.getRevision());
        return AppliedResult.of(
                CompactionResponse.newBuilder().setHeader(command.header()).build(), removed);
    }

    /**
     * The context in which a command is applied: the store transaction and the position of the entry.
     *
     * @param isAwaited whether a caller waits for the response; otherwise the response contains no key-value pairs
     */
    record CommandContext(WriteTxn txn, EntryId entry, ResponseHeaderFactory headerFactory, boolean isAwaited) {
        /** Returns the header of the response, with the current revision. */
        ResponseHeader header() {
            return headerFactory.at(txn.revision(), entry.term());
        }
    }
}
