package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.RangeResult;

/** A state of the store that answers range queries: a published view, or an open transaction. */
public interface RangeSource {
    long revision();

    /** Returns the revision of the last compaction; -1 if there was none. */
    long compactRevision();

    RangeResult range(RangeQuery query);
}
