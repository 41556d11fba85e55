package dev.pharos.kvstore.validation;

import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import java.util.List;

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

    /**
     * Each level of nesting reduces the number of operations that the next one may have, so the nesting is limited.
     */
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
}
