package dev.pharos.kvstore.apply;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.index.KeyLookup;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.Content;
import dev.pharos.kvstore.model.RangeQuery.SortTarget;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.ReadMeter;
import dev.pharos.kvstore.validation.RangeQueryMapper;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.ApplyLimits;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequestOrBuilder;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What a command costs to apply: the keys that it visits, the bytes that it reads, and the bytes that it changes
 * (ADR 47). Both branches of a transaction count. Computing the cost reads nothing from disk, and stops at the first
 * limit that is exceeded.
 *
 * <p>A member computes the cost before it proposes a command, and all members compute it again before they apply the
 * command. The result may therefore depend only on live keys and leases, never on the layout of the index or on the
 * progress of a compaction. <b>These formulas are part of the format of the log:</b> members with different formulas
 * would reject different commands.
 */
public final class ApplyCost {
    /** Visiting this many keys of the index takes a few tenths of a second at most. */
    public static final long MAX_VISITED_KEYS = 2_000_000;

    private final ApplyLimits limits;
    private final KeyLookup index;
    private final LeaseStore leases;
    private final ReadMeter reads;

    /** The size of each lease that the command uses, including the keys that the command attaches. */
    private final Map<Long, Long> leaseBytes = new HashMap<>();

    private long changedBytes;
    private boolean readsHistory;

    private ApplyCost(ApplyLimits limits, KeyLookup index, LeaseStore leases) {
        this.limits = limits;
        this.index = index;
        this.leases = leases;
        this.reads = new ReadMeter(limits.getVisitedKeys(), limits.getReadBytes());
    }

    /**
     * Computes the cost of a command.
     *
     * @throws RequestRejectedException REQUEST_TOO_LARGE if the command exceeds a limit
     */
    public static ApplyCost check(
            InternalRaftRequestOrBuilder command, ApplyLimits limits, KeyLookup index, LeaseStore leases) {
        ApplyCost cost = new ApplyCost(limits, index, leases);
        if (command.hasPut()) {
            cost.add(command.getPut());
        } else if (command.hasDeleteRange()) {
            cost.add(command.getDeleteRange());
        } else if (command.hasTxn()) {
            cost.add(command.getTxn());
        }
        return cost;
    }

    /** Returns whether a command can grow beyond the limits between its proposal and its application. */
    public static boolean canGrow(InternalRaftRequestOrBuilder command) {
        return command.hasTxn()
                || command.getPut().getLease() != 0
                || !command.getDeleteRange().getRangeEnd().isEmpty();
    }

    public long visitedKeys() {
        return reads.keys();
    }

    public long readBytes() {
        return reads.bytes();
    }

    public long changedBytes() {
        return changedBytes;
    }

    /** Returns whether the command reads an old revision. Only a {@link ReadMeter} can tell what that costs. */
    public boolean readsHistory() {
        return readsHistory;
    }

    /** Returns the largest fraction of a limit that the command uses. */
    public double fractionOfLimits() {
        return Math.max(
                (double) changedBytes / limits.getChangedBytes(),
                Math.max(
                        (double) visitedKeys() / limits.getVisitedKeys(),
                        (double) readBytes() / limits.getReadBytes()));
    }

    private void add(TxnRequest txn) {
        for (Compare compare : txn.getCompareList()) {
            add(compare);
        }
        add(txn.getSuccessList());
        add(txn.getFailureList());
    }

    private void add(List<RequestOp> branch) {
        for (RequestOp operation : branch) {
            switch (operation.getRequestCase()) {
                case REQUEST_RANGE -> add(RangeQueryMapper.of(operation.getRequestRange()));
                case REQUEST_PUT -> add(operation.getRequestPut());
                case REQUEST_DELETE_RANGE -> add(operation.getRequestDeleteRange());
                case REQUEST_TXN -> add(operation.getRequestTxn());
                case REQUEST_NOT_SET -> {}
            }
        }
    }

    private void add(Compare compare) {
        KeyRange range = KeyRange.from(compare.getKey(), compare.getRangeEnd());
        if (TxnBranches.readsValues(compare)) {
            readValues(range, 0);
        } else {
            reads.add(range.isSingle() || TxnBranches.failsForEveryKey(compare) ? 1 : index.count(range), 0);
        }
    }

    private void add(RangeQuery query) {
        readsHistory |= query.revision() > 0;
        boolean stopsAtLimit = query.isInKeyOrder() && query.filter().isNone();
        if (query.content() == Content.COUNT_ONLY) {
            reads.add(1, 0);
        } else if (query.sort().target() == SortTarget.VALUE) {
            readValues(query.range(), 0);
        } else if (query.content() == Content.PAIRS
                && (stopsAtLimit || query.limit() <= 0)
                && query.filter().isNone()) {
            readValues(query.range(), query.limit());
        } else {
            // Which values a sort or a filter selects is unknown here. The meter of the read counts them.
            long results = query.filter().isNone() ? count(query.range(), query.limit()) : 0;
            reads.add(stopsAtLimit ? results : index.count(query.range()), results * ReadMeter.VALUE_OVERHEAD_BYTES);
        }
    }

    private long count(KeyRange range, long limit) {
        return Math.min(index.count(range), limit > 0 ? limit : Long.MAX_VALUE);
    }

    private void readValues(KeyRange range, long limit) {
        long bytes = index.pairBytes(range, limit);
        // A live pair is never empty, which saves a second lookup.
        long count = range.isSingle() ? Long.signum(bytes) : count(range, limit);
        reads.add(Math.max(1, count), count * ReadMeter.VALUE_OVERHEAD_BYTES + bytes);
    }

    private void add(PutRequest put) {
        change(LeaseStore.bytesOfChange(put.getKey().size()));
        if (put.getIgnoreValue() || put.getPrevKv()) {
            KeyRange key = KeyRange.from(put.getKey(), ByteString.EMPTY);
            change(put.getIgnoreValue() ? index.pairBytes(key, 0) : 0);
            readValues(key, 0);
        }
        if (put.getLease() != 0) {
            attach(Bytes.fromByteString(put.getKey()), put.getLease());
        }
    }

    /** A revocation is never rejected, so a lease may only have as many keys as one command may delete. */
    private void attach(Bytes key, long lease) {
        Long before = leaseBytes.get(lease);
        if (before == null) {
            before = leases.attachedBytes(lease);
            // Authorization may test each key of the lease. The limit for one lease bounds that for the first lease.
            reads.add(leaseBytes.isEmpty() ? 0 : before / LeaseStore.bytesOfChange(0), 0);
        }
        long after = before + LeaseStore.bytesOfChange(key.length());
        leaseBytes.put(lease, after);
        if (after > limits.getChangedBytes() && leases.leaseOf(key) != lease) {
            throw tooLarge(
                    "the keys of the lease " + Long.toHexString(lease) + " would exceed",
                    "Attach further keys to another lease.");
        }
    }

    private void add(DeleteRangeRequest delete) {
        KeyRange range = KeyRange.from(delete.getKey(), delete.getRangeEnd());
        if (range.isSingle()) {
            change(LeaseStore.bytesOfChange(range.key().length()));
        } else {
            change(index.count(range) * LeaseStore.bytesOfChange(0));
            for (IndexCursor keys = index.cursor(range); keys.nextLive(); ) {
                change(keys.keyLength());
            }
        }
        if (delete.getPrevKv()) {
            readValues(range, 0);
        }
    }

    private void change(long bytes) {
        changedBytes += bytes;
        if (changedBytes > limits.getChangedBytes()) {
            throw tooLarge(
                    "the deleted keys and rewritten values of the request exceed",
                    "Split the range or the transaction into several requests, as etcdctl del --split does.");
        }
    }

    private RequestRejectedException tooLarge(String subject, String remedy) {
        return new RequestRejectedException(
                EtcdError.REQUEST_TOO_LARGE,
                subject + " the limit of " + limits.getChangedBytes()
                        + " changed bytes; each key counts with its length plus " + LeaseStore.bytesOfChange(0)
                        + " bytes. " + remedy);
    }
}
