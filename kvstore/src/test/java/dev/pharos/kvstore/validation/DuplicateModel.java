package dev.pharos.kvstore.validation;

import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds duplicate keys by comparing all pairs of operations in a branch that may run together. Two operations conflict
 * unless they are in the two branches of one nested transaction, or in one of the cases that etcd accepts.
 */
final class DuplicateModel {
    /**
     * An operation with its path.
     *
     * @param path for each level, the index among the nested transactions and the chosen branch
     */
    private record Step(RequestOp operation, List<Turn> path) {}

    private record Turn(int place, boolean success) {}

    private DuplicateModel() {}

    static boolean isRejected(TxnRequest txn) {
        return clashes(txn.getSuccessList()) || clashes(txn.getFailureList());
    }

    private static boolean clashes(List<RequestOp> branch) {
        List<Step> steps = new ArrayList<>();
        collect(branch, List.of(), steps);
        for (int i = 0; i < steps.size(); i++) {
            for (int j = 0; j < steps.size(); j++) {
                if (i != j && steps.get(i).operation().hasRequestPut() && clash(steps.get(i), steps.get(j))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static void collect(List<RequestOp> branch, List<Turn> path, List<Step> steps) {
        for (int i = 0; i < branch.size(); i++) {
            RequestOp operation = branch.get(i);
            if (operation.hasRequestTxn()) {
                collect(operation.getRequestTxn().getSuccessList(), with(path, new Turn(i, true)), steps);
                collect(operation.getRequestTxn().getFailureList(), with(path, new Turn(i, false)), steps);
            } else {
                steps.add(new Step(operation, path));
            }
        }
    }

    private static List<Turn> with(List<Turn> path, Turn turn) {
        List<Turn> longer = new ArrayList<>(path);
        longer.add(turn);
        return longer;
    }

    private static boolean clash(Step put, Step other) {
        Bytes key = Bytes.fromByteString(put.operation().getRequestPut().getKey());
        if (exclude(put, other)) {
            return false;
        }
        if (other.operation().hasRequestPut()) {
            return key.equals(
                    Bytes.fromByteString(other.operation().getRequestPut().getKey()));
        }
        return other.operation().hasRequestDeleteRange()
                && covers(other.operation().getRequestDeleteRange(), key)
                && !isLaterSibling(put, other);
    }

    private static boolean exclude(Step one, Step other) {
        int common = common(one, other);
        return common < Math.min(one.path().size(), other.path().size())
                && one.path().get(common).place() == other.path().get(common).place();
    }

    /**
     * Accepted by etcd: both are in nested transactions of the same level, and the delete is in a later one than the
     * put.
     */
    private static boolean isLaterSibling(Step put, Step delete) {
        int common = common(put, delete);
        return common < put.path().size()
                && common < delete.path().size()
                && delete.path().get(common).place() > put.path().get(common).place();
    }

    private static int common(Step one, Step other) {
        int common = 0;
        while (common < one.path().size()
                && common < other.path().size()
                && one.path().get(common).equals(other.path().get(common))) {
            common++;
        }
        return common;
    }

    /** Accepted by etcd: open-ended deletes are ignored. */
    private static boolean covers(DeleteRangeRequest delete, Bytes key) {
        KeyRange range = KeyRange.from(delete.getKey(), delete.getRangeEnd());
        return !range.isOpenEnded() && range.contains(key);
    }
}
