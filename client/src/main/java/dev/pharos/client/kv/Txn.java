package dev.pharos.client.kv;

import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * An atomic transaction. If all conditions hold, the server executes the {@code then} branch. Otherwise, the server
 * executes the {@code otherwise} branch.
 *
 * <pre>{@code
 * Txn.when(Compare.absent("owner")).then(Put.of("owner", "me")).otherwise(Get.key("owner"))
 * }</pre>
 *
 * <p>A branch must not write a key twice. Transactions can be nested.
 */
public final class Txn extends Operation {
    private static final Txn EMPTY = new Txn(TxnRequest.newBuilder());

    private final TxnRequest request;

    private Txn(TxnRequest.Builder request) {
        this.request = request.build();
    }

    /**
     * Creates a transaction with the given conditions. If there are no conditions, the operations of {@link #then} are
     * always executed.
     */
    public static Txn when(Compare... conditions) {
        return EMPTY.and(conditions);
    }

    /** Creates a transaction without conditions. */
    public static Txn of(Operation... operations) {
        return EMPTY.then(operations);
    }

    /** Returns a copy of this transaction with additional conditions. */
    public Txn and(Compare... conditions) {
        TxnRequest.Builder extended = request.toBuilder();
        for (Compare condition : conditions) {
            extended.addCompare(condition.condition());
        }
        return new Txn(extended);
    }

    /** Returns a copy of this transaction with additional operations that are executed if all conditions hold. */
    public Txn then(Operation... operations) {
        return new Txn(request.toBuilder().addAllSuccess(toRequestOps(operations)));
    }

    /** Returns a copy of this transaction with additional operations that are executed if any condition is false. */
    public Txn otherwise(Operation... operations) {
        return new Txn(request.toBuilder().addAllFailure(toRequestOps(operations)));
    }

    private static List<RequestOp> toRequestOps(Operation... operations) {
        List<RequestOp> converted = new ArrayList<>(operations.length);
        for (Operation operation : operations) {
            converted.add(operation.toRequestOp());
        }
        return converted;
    }

    @Override
    TxnRequest request() {
        return request;
    }

    @Override
    RequestOp toRequestOp() {
        return RequestOp.newBuilder().setRequestTxn(request).build();
    }
}
