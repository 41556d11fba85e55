package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.Content;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.Compare.CompareTarget;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;

/**
 * The branches that a transaction takes, including nested transactions. All compares read the state before the
 * transaction, so the branches are known before the first operation runs.
 *
 * @param nested the branches of the nested transactions in the chosen branch, in order
 */
record TxnBranches(boolean succeeded, List<TxnBranches> nested) {

    static TxnBranches choose(TxnRequest txn, RangeSource before) {
        boolean succeeded = true;
        for (int index = 0; succeeded && index < txn.getCompareCount(); index++) {
            succeeded = holds(txn.getCompare(index), before);
        }
        List<TxnBranches> nested = new ArrayList<>();
        for (RequestOp operation : branch(txn, succeeded)) {
            if (operation.hasRequestTxn()) {
                nested.add(choose(operation.getRequestTxn(), before));
            }
        }
        return new TxnBranches(succeeded, nested);
    }

    static List<RequestOp> branch(TxnRequest txn, boolean succeeded) {
        return succeeded ? txn.getSuccessList() : txn.getFailureList();
    }

    List<RequestOp> branchOf(TxnRequest txn) {
        return branch(txn, succeeded);
    }

    /** Returns whether all keys in the range satisfy the compare. An empty range is treated as an absent key. */
    private static boolean holds(Compare compare, RangeSource state) {
        KeyRange range = KeyRange.from(compare.getKey(), compare.getRangeEnd());
        RangeQuery query = RangeQuery.of(range).withContent(readsValues(compare) ? Content.PAIRS : Content.KEYS_ONLY);
        if (range.isSingle()) {
            List<EncodedKeyValue> found = state.range(query).kvs();
            return found.isEmpty() ? holdsForAbsent(compare) : holds(compare, found.get(0));
        }
        return state.count(range) == 0 ? holdsForAbsent(compare) : state.allMatch(query, pair -> holds(compare, pair));
    }

    /** The index contains revisions and versions; values and leases must be read from disk. */
    static boolean readsValues(Compare compare) {
        return compare.getTarget() == CompareTarget.VALUE || compare.getTarget() == CompareTarget.LEASE;
    }

    /** Returns whether the compare tests that a range is empty, so that it ends at the first key. */
    static boolean failsForEveryKey(Compare compare) {
        return compare.getResult() == Compare.CompareResult.EQUAL
                && switch (compare.getTarget()) {
                    case VERSION, CREATE, MOD -> holdsForAbsent(compare);
                    case VALUE, LEASE, UNRECOGNIZED -> false;
                };
    }

    private static boolean holds(Compare compare, EncodedKeyValue pair) {
        return switch (compare.getTarget()) {
            case VERSION -> result(compare, Long.compare(pair.version(), compare.getVersion()));
            case CREATE -> result(compare, Long.compare(pair.createRevision(), compare.getCreateRevision()));
            case MOD -> result(compare, Long.compare(pair.modRevision(), compare.getModRevision()));
            case LEASE -> result(compare, Long.compare(pair.lease(), compare.getLease()));
            case VALUE -> result(compare, pair.value().compareTo(Bytes.fromByteString(compare.getValue())));
            case UNRECOGNIZED -> result(compare, 0);
        };
    }

    /**
     * An absent key has no value, so every compare of its value fails, also {@code NOT_EQUAL}. All its numbers are
     * 0.
     */
    private static boolean holdsForAbsent(Compare compare) {
        return compare.getTarget() != CompareTarget.VALUE && holds(compare, EncodedKeyValue.tombstone(Bytes.EMPTY));
    }

    private static boolean result(Compare compare, int order) {
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case NOT_EQUAL -> order != 0;
            case UNRECOGNIZED -> true;
        };
    }
}
