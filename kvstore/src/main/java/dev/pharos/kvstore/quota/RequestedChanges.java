package dev.pharos.kvstore.quota;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequestOrBuilder;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a write may change. Conditions are evaluated later, so this covers both branches of a transaction.
 */
public final class RequestedChanges implements Rpc.Footprint {
    /** Enough for the conditions with which the recipes guard a write. */
    private static final int FREE_BYTES = 4096;

    private final List<PutRequest> puts = new ArrayList<>(1);
    private final List<KeyRange> deletions = new ArrayList<>(1);
    private boolean isLimited;
    private boolean grantsLease;
    private long revokedLease;
    private long v2Bytes;
    private @Nullable MessageLite request;

    private RequestedChanges() {}

    public static RequestedChanges of(InternalRaftRequestOrBuilder command) {
        RequestedChanges changes = new RequestedChanges();
        Rpc.visitCommand(command, changes);
        changes.request = requestOf(command);
        changes.grantsLease = command.hasLeaseGrant();
        changes.revokedLease = command.getLeaseRevoke().getID();
        changes.isLimited = changes.request != null;
        return changes;
    }

    /** Returns the client's own message, which may be padded; null for the commands of administrators. */
    private static @Nullable MessageLite requestOf(InternalRaftRequestOrBuilder command) {
        if (command.hasPut()) {
            return command.getPut();
        } else if (command.hasTxn()) {
            return command.getTxn();
        } else if (command.hasDeleteRange()) {
            return command.getDeleteRange();
        } else if (command.hasLeaseGrant()) {
            return command.getLeaseGrant();
        }
        return command.hasLeaseRevoke() ? command.getLeaseRevoke() : null;
    }

    /** Returns the keys that a request may write. The ranges in which a service creates keys count as deletions. */
    public static RequestedChanges of(Rpc rpc, Object request) {
        RequestedChanges changes = new RequestedChanges();
        rpc.visit(request, changes);
        return changes;
    }

    /** Returns the changes of a write that adds this many bytes to the v2 store, whose keys are not those of v3. */
    public static RequestedChanges ofV2(long bytes) {
        RequestedChanges changes = new RequestedChanges();
        changes.isLimited = true;
        changes.v2Bytes = bytes;
        return changes;
    }

    @Override
    public void put(PutRequest put) {
        puts.add(put);
    }

    @Override
    public void writeKeys(KeyRange keys) {
        deletions.add(keys);
    }

    public List<PutRequest> puts() {
        return puts;
    }

    /** Returns the cost of the puts. As in etcd, only the more expensive branch of a transaction counts. */
    public long sumOfPuts(ToLongFunction<PutRequest> cost) {
        if (puts.size() > 1 && request instanceof TxnRequest txn) {
            return sumOfPuts(txn, cost);
        }
        return puts.isEmpty() ? 0 : cost.applyAsLong(puts.get(0));
    }

    private static long sumOfPuts(TxnRequest txn, ToLongFunction<PutRequest> cost) {
        long max = 0;
        for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
            long sum = 0;
            for (RequestOp operation : branch) {
                sum += operation.hasRequestPut()
                        ? cost.applyAsLong(operation.getRequestPut())
                        : sumOfPuts(operation.getRequestTxn(), cost);
            }
            max = Math.max(max, sum);
        }
        return max;
    }

    /** Returns an empty key if there are no puts. */
    public ByteString firstPutKey() {
        return puts.isEmpty() ? ByteString.EMPTY : puts.get(0).getKey();
    }

    /** Returns the leases that the write revokes, or to which it may attach keys. */
    public Set<Long> leases() {
        Set<Long> leases = new HashSet<>();
        puts.forEach(put -> leases.add(put.getLease()));
        leases.add(revokedLease);
        leases.remove(0L);
        return leases;
    }

    public List<KeyRange> deletions() {
        return deletions;
    }

    /** Returns whether quotas apply. They do not apply to administration, which only the role root may do. */
    public boolean isLimited() {
        return isLimited;
    }

    public boolean grantsLease() {
        return grantsLease;
    }

    /** Returns the lease that the write revokes; 0 if there is none. */
    long revokedLease() {
        return revokedLease;
    }

    long v2Bytes() {
        return v2Bytes;
    }

    /** Returns the request's size in excess of {@link #FREE_BYTES}. Long conditions fill the log, too. */
    long excessBytes() {
        return Math.max(0, requestBytes() - FREE_BYTES);
    }

    /** Returns the size of the client's request; 0 for the commands of administrators. */
    public long requestBytes() {
        return request == null ? 0 : request.getSerializedSize();
    }
}
