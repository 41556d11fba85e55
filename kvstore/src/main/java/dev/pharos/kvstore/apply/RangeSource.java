package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.RangeResult;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;

/** A state of the store that serves range queries: a published view, or an open transaction. */
public interface RangeSource {
    long revision();

    /** Returns the revision of the last compaction; -1 if there was none. */
    long compactRevision();

    RangeResult range(RangeQuery query);

    /**
     * Checks the revision of a range inside a transaction. Only 0 means the newest revision here; a negative revision
     * counts as compacted. Outside of a transaction, a negative revision also means the newest one.
     */
    default void checkRevision(RangeRequest request) {
        long revision = request.getRevision();
        if (revision > revision()) {
            throw new RequestRejectedException(EtcdError.FUTURE_REVISION);
        }
        if (revision != 0 && revision < compactRevision()) {
            throw new RequestRejectedException(EtcdError.COMPACTED);
        }
    }
}
