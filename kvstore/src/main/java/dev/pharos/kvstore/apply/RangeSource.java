package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.RangeResult;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.value.KeyRange;
import java.util.function.Predicate;

/** A state of the store that serves range queries: a published view, or an open transaction. */
interface RangeSource {
    long revision();

    /** Returns the revision of the last compaction; -1 if there was none. */
    long compactRevision();

    RangeResult range(RangeQuery query);

    /** Returns whether all live keys of a range pass a test, and stops at the first one that fails. */
    boolean allMatch(RangeQuery query, Predicate<EncodedKeyValue> test);

    /** Returns the number of live keys in a range. */
    long count(KeyRange range);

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
