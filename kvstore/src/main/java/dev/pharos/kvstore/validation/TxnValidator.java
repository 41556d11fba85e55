package dev.pharos.kvstore.validation;

import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Rejects transactions that are too large or that change a key twice. */
public final class TxnValidator {
    /**
     * The maximum nesting of transactions, independent of the number of operations. Twice as many levels would overflow
     * the stack while parsing, and every member must be able to parse a log entry.
     */
    public static final int MAX_LEVELS = 500;

    private TxnValidator() {}

    /**
     * Checks each operation by itself, and the number of operations in each branch.
     *
     * @return the total number of operations, including nested transactions, which can be far larger than one branch
     */
    public static int validateOperations(TxnRequest request, int maxOperations) {
        return validateOperations(request, maxOperations, MAX_LEVELS);
    }

    /** Rejects transactions that change a key twice. Takes a few microseconds per operation. */
    public static void validateKeys(TxnRequest request) {
        TxnWriteSet.of(request.getSuccessList());
        TxnWriteSet.of(request.getFailureList());
    }

    /** Each level of nesting reduces the number of operations that the next one may have, so the nesting is limited. */
    private static int validateOperations(TxnRequest request, int maxOperations, int maxLevels) {
        int size = Math.max(request.getCompareCount(), Math.max(request.getSuccessCount(), request.getFailureCount()));
        if (size > maxOperations || maxLevels == 0) {
            throw new RequestRejectedException(EtcdError.TOO_MANY_OPERATIONS);
        }
        for (Compare compare : request.getCompareList()) {
            RequestValidator.validateKey(compare.getKey());
        }
        return branch(request.getSuccessList(), maxOperations - size, maxLevels - 1)
                + branch(request.getFailureList(), maxOperations - size, maxLevels - 1);
    }

    private static int branch(List<RequestOp> operations, int maxNestedOperations, int maxNestedLevels) {
        int count = operations.size();
        for (RequestOp operation : operations) {
            switch (operation.getRequestCase()) {
                case REQUEST_RANGE -> RequestValidator.validateRange(operation.getRequestRange());
                case REQUEST_PUT -> RequestValidator.validatePut(operation.getRequestPut());
                case REQUEST_DELETE_RANGE -> RequestValidator.validateDeleteRange(operation.getRequestDeleteRange());
                case REQUEST_TXN ->
                    count += validateOperations(operation.getRequestTxn(), maxNestedOperations, maxNestedLevels);
                case REQUEST_NOT_SET -> throw new RequestRejectedException(EtcdError.KEY_NOT_FOUND);
            }
        }
        return count;
    }

    /** Returns whether all reads of a read-only transaction are serializable, so that local state is sufficient. */
    public static boolean isSerializable(TxnRequest request) {
        return allSerializable(request.getSuccessList()) && allSerializable(request.getFailureList());
    }

    private static boolean allSerializable(List<RequestOp> operations) {
        return operations.stream()
                .allMatch(operation -> operation.getRequestRange().getSerializable());
    }

    /** Returns whether one of the branches contains a put. */
    public static boolean hasPut(TxnRequest request) {
        return anyPut(request.getSuccessList()) || anyPut(request.getFailureList());
    }

    private static boolean anyPut(List<RequestOp> operations) {
        for (RequestOp operation : operations) {
            if (operation.hasRequestPut() || (operation.hasRequestTxn() && hasPut(operation.getRequestTxn()))) {
                return true;
            }
        }
        return false;
    }

    /**
     * The keys that one branch of a transaction writes, including nested transactions. Collecting them detects keys
     * that are put twice, or put and deleted.
     *
     * <p>Two cases are accepted because etcd accepts them: a delete with an open range end is ignored, and a nested
     * transaction may delete what an earlier nested transaction has put.
     *
     * <p>The sets of nested transactions are merged, always the smaller one into the larger one. Otherwise a deeply
     * nested request of legal size could block an event loop for seconds.
     */
    private static final class TxnWriteSet {
        private NavigableSet<Bytes> puts = new TreeSet<>();
        private KeyRangeSet deletes = new KeyRangeSet();

        /** Uses loops instead of streams to keep the stack small, because transactions may be deeply nested. */
        static TxnWriteSet of(List<RequestOp> branch) {
            TxnWriteSet writes = new TxnWriteSet();
            for (RequestOp operation : branch) {
                if (operation.hasRequestDeleteRange()) {
                    writes.delete(operation.getRequestDeleteRange());
                }
            }
            for (RequestOp operation : branch) {
                if (operation.hasRequestTxn()) {
                    writes.nested(operation.getRequestTxn());
                }
            }
            for (RequestOp operation : branch) {
                if (operation.hasRequestPut()) {
                    writes.put(Bytes.fromByteString(operation.getRequestPut().getKey()));
                }
            }
            return writes;
        }

        private void delete(DeleteRangeRequest request) {
            KeyRange range = KeyRange.from(request.getKey(), request.getRangeEnd());
            if (!range.isOpenEnded()) {
                deletes.add(range);
            }
        }

        private void nested(TxnRequest txn) {
            TxnWriteSet merged = union(of(txn.getSuccessList()), of(txn.getFailureList()));
            rejectIf(deletes.containsAny(merged.puts));
            NavigableSet<Bytes> smaller = smaller(puts, merged.puts);
            puts = larger(puts, merged.puts);
            for (Bytes key : smaller) {
                rejectIf(!puts.add(key));
            }
            deletes = KeyRangeSet.union(deletes, merged.deletes);
        }

        /** Only one of the two branches will run, so both may write the same keys. */
        private static TxnWriteSet union(TxnWriteSet success, TxnWriteSet failure) {
            TxnWriteSet merged = new TxnWriteSet();
            merged.puts = larger(success.puts, failure.puts);
            merged.puts.addAll(smaller(success.puts, failure.puts));
            merged.deletes = KeyRangeSet.union(success.deletes, failure.deletes);
            return merged;
        }

        private static NavigableSet<Bytes> larger(NavigableSet<Bytes> one, NavigableSet<Bytes> other) {
            return one.size() >= other.size() ? one : other;
        }

        private static NavigableSet<Bytes> smaller(NavigableSet<Bytes> one, NavigableSet<Bytes> other) {
            return one.size() >= other.size() ? other : one;
        }

        private void put(Bytes key) {
            rejectIf(!puts.add(key) || deletes.contains(key));
        }

        private static void rejectIf(boolean duplicate) {
            if (duplicate) {
                throw new RequestRejectedException(EtcdError.DUPLICATE_KEY);
            }
        }
    }
}
