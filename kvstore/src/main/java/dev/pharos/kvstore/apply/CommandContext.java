package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.mvcc.WriteTxn;
import dev.pharos.raft.model.EntryId;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;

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
