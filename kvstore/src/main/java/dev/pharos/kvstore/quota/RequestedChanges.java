package dev.pharos.kvstore.quota;

import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequestOrBuilder;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;

/** All that a command may change. Its conditions are decided later, so this has both branches of a transaction. */
record RequestedChanges(List<PutRequest> puts, List<KeyRange> deletions, boolean grantsLease) {
    static RequestedChanges of(InternalRaftRequestOrBuilder command) {
        var changes = new RequestedChanges(new ArrayList<>(), new ArrayList<>(), command.hasLeaseGrant());
        if (command.hasPut()) {
            changes.puts.add(command.getPut());
        } else if (command.hasDeleteRange()) {
            changes.add(command.getDeleteRange());
        } else if (command.hasTxn()) {
            changes.add(command.getTxn());
        }
        return changes;
    }

    private void add(DeleteRangeRequest deletion) {
        deletions.add(KeyRange.from(deletion.getKey(), deletion.getRangeEnd()));
    }

    private void add(TxnRequest txn) {
        add(txn.getSuccessList());
        add(txn.getFailureList());
    }

    private void add(List<RequestOp> branch) {
        for (RequestOp operation : branch) {
            if (operation.hasRequestPut()) {
                puts.add(operation.getRequestPut());
            } else if (operation.hasRequestDeleteRange()) {
                add(operation.getRequestDeleteRange());
            } else if (operation.hasRequestTxn()) {
                add(operation.getRequestTxn());
            }
        }
    }
}
