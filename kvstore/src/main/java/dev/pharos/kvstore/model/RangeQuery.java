package dev.pharos.kvstore.model;

import dev.pharos.wire.value.KeyRange;
import java.util.List;

/**
 * A query for the key-value pairs in a range.
 *
 * @param revision the revision to read; 0 or less for the newest
 * @param limit the maximum number of pairs in the result; 0 or less for no limit
 */
public record RangeQuery(KeyRange range, long revision, long limit, Sort sort, Filter filter, Content content) {
    /**
     * The sort order. {@code NONE} returns the pairs in key order, unless a sort target other than the key is given.
     */
    public enum SortOrder {
        NONE,
        ASCEND,
        DESCEND
    }

    /** The field by which a result is sorted. */
    public enum SortTarget {
        KEY,
        VERSION,
        CREATE,
        MOD,
        VALUE
    }

    /** How a result is sorted. */
    public record Sort(SortOrder order, SortTarget target) {
        public static final Sort BY_KEY = new Sort(SortOrder.NONE, SortTarget.KEY);
    }

    /** Lower and upper bounds of the pairs' revisions, both inclusive; 0 for no bound. */
    public record Filter(long minModRevision, long maxModRevision, long minCreateRevision, long maxCreateRevision) {
        public static final Filter NONE = new Filter(0, 0, 0, 0);

        public boolean isNone() {
            return equals(NONE);
        }

        public boolean passes(long createRevision, long modRevision) {
            return (minModRevision == 0 || modRevision >= minModRevision)
                    && (maxModRevision == 0 || modRevision <= maxModRevision)
                    && (minCreateRevision == 0 || createRevision >= minCreateRevision)
                    && (maxCreateRevision == 0 || createRevision <= maxCreateRevision);
        }
    }

    /** Which parts of the pairs the result contains. */
    public enum Content {
        PAIRS,
        KEYS_ONLY,
        COUNT_ONLY
    }

    /** Returns a query for all pairs of a range at the newest revision. */
    public static RangeQuery of(KeyRange range) {
        return new RangeQuery(range, 0, 0, Sort.BY_KEY, Filter.NONE, Content.PAIRS);
    }

    public boolean isInKeyOrder() {
        return sort.target() == SortTarget.KEY && sort.order() != SortOrder.DESCEND;
    }

    public RangeQuery at(long otherRevision) {
        return new RangeQuery(range, otherRevision, limit, sort, filter, content);
    }

    public RangeQuery withLimit(long otherLimit) {
        return new RangeQuery(range, revision, otherLimit, sort, filter, content);
    }

    public RangeQuery withSort(Sort otherSort) {
        return new RangeQuery(range, revision, limit, otherSort, filter, content);
    }

    public RangeQuery withFilter(Filter otherFilter) {
        return new RangeQuery(range, revision, limit, sort, otherFilter, content);
    }

    public RangeQuery withContent(Content otherContent) {
        return new RangeQuery(range, revision, limit, sort, filter, otherContent);
    }

    /**
     * The result of a range query.
     *
     * @param more whether the limit left out further pairs
     * @param count the number of keys in the range, regardless of limit and filter
     */
    public record RangeResult(List<EncodedKeyValue> kvs, boolean more, long count) {}
}
