package dev.pharos.server.api.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageOrBuilder;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.operations.WriteGate;
import dev.pharos.kvstore.quota.RequestedChanges;
import dev.pharos.server.observation.log.AuditLog;
import dev.pharos.server.observation.usage.TrafficMeter;
import dev.pharos.server.observation.usage.Usage;
import dev.pharos.server.observation.usage.UsageTable;
import dev.pharos.server.observation.usage.UsageTable.Measure;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequestOrBuilder;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.RequestOrBuilder;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Adds each write that reaches the {@link WriteGate} to the audit log, and to the usage that {@code pharos top} shows.
 * A write counts for the first key that it has changed, and the bytes of each put for that put's key. Thread-safe.
 */
public record WriteRecorder(MemberContext member, Optional<AuditLog> auditLog, TrafficMeter traffic)
        implements WriteGate.Listener {
    @Override
    public BiConsumer<@Nullable Object, @Nullable Throwable> onWrite(Principal principal, MessageOrBuilder request) {
        CallAudit audit = auditLog.isEmpty() ? null : startAudit(auditLog.get(), principal, request);
        EventExecutor loop = ThreadExecutorMap.currentExecutor();
        return (response, failure) -> {
            if (audit != null) {
                audit.onWritten(response, failure == null ? null : CompletionCause.of(failure));
            }
            if (failure == null) {
                principal.origin().onWriteApplied();
                runOn(loop, () -> traffic.count(table -> new Count(table).add(principal, request, response)));
            }
        };
    }

    private CallAudit startAudit(AuditLog log, Principal principal, MessageOrBuilder request) {
        CallAudit audit = new CallAudit(log, principal.origin(), member.auth());
        boolean needsGrant = !(request instanceof InternalRaftRequestOrBuilder command)
                || member.auth().permissionsOf(principal.user()).isRoot()
                || changesKeys(command);
        audit.onWrite(principal.user(), request, needsGrant);
        return audit;
    }

    private boolean changesKeys(InternalRaftRequestOrBuilder command) {
        RequestedChanges changes = RequestedChanges.of(command);
        LeaseStore leases = member.applied().leases();
        return !changes.puts().isEmpty()
                || !changes.deletions().isEmpty()
                || (command.hasLeaseRevoke()
                        && leases.attachedBytes(command.getLeaseRevoke().getID()) > 0);
    }

    /**
     * All writes wait for the thread that completes one, so counting runs on the event loop. The response wakes the
     * loop.
     */
    private static void runOn(@Nullable EventExecutor loop, Runnable counting) {
        if (loop instanceof SingleThreadEventExecutor lazy && !lazy.isShuttingDown()) {
            lazy.lazyExecute(counting);
        } else {
            counting.run();
        }
    }

    /** Adds one write to a table. */
    private static final class Count {
        private final UsageTable table;
        private final Usage total = new Usage();

        Count(UsageTable table) {
            this.table = table;
        }

        void add(Principal principal, MessageOrBuilder request, @Nullable Object response) {
            if (request instanceof RequestOrBuilder v2) {
                long bytes = (long) v2.getPathBytes().size() + v2.getValBytes().size();
                write(ByteString.EMPTY, bytes);
            } else if (!(request instanceof InternalRaftRequestOrBuilder command)) {
                write(ByteString.EMPTY, 0);
            } else if (response instanceof TxnResponse result) {
                addTxn(command.getTxn(), result);
            } else if (command.hasPut()) {
                addPut(command.getPut());
            } else {
                write(command.getDeleteRange().getKey(), 0);
            }
            table.addToClient(principal.user(), principal.origin().address(), total);
        }

        private void addTxn(TxnRequest txn, TxnResponse response) {
            List<RequestOp> taken = response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
            for (int i = 0; i < taken.size(); i++) {
                RequestOp operation = taken.get(i);
                switch (operation.getRequestCase()) {
                    case REQUEST_PUT -> addPut(operation.getRequestPut());
                    case REQUEST_DELETE_RANGE ->
                        write(operation.getRequestDeleteRange().getKey(), 0);
                    case REQUEST_TXN ->
                        addTxn(
                                operation.getRequestTxn(),
                                response.getResponses(i).getResponseTxn());
                    case REQUEST_RANGE, REQUEST_NOT_SET -> {}
                }
            }
        }

        private void addPut(PutRequest put) {
            write(put.getKey(), (long) put.getKey().size() + put.getValue().size());
        }

        private void write(ByteString key, long bytes) {
            if (!key.isEmpty()) {
                Usage ofKey = Usage.of(Measure.BYTES_WRITTEN, bytes);
                ofKey.set(Measure.WRITES, 1 - total.get(Measure.WRITES));
                table.addToKey(key, ofKey);
            }
            total.set(Measure.WRITES, 1);
            total.add(Measure.BYTES_WRITTEN, bytes);
        }
    }
}
