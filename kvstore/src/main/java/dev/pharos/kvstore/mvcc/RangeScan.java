package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.Content;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the pairs of a range in key order and in pages, all at one revision. Between two pages it holds no resources,
 * so the client may be slow; but if the revision is compacted in the meantime, the next page fails. Not thread-safe.
 */
public final class RangeScan {
    private final ReadSnapshot snapshot;
    private final RangeQuery query;
    private final long revision;
    private final RevisionKeyIterator keys;
    private long remaining;
    private boolean ended;

    /**
     * Chooses the revision to read.
     *
     * @throws dev.pharos.kvstore.model.RequestRejectedException FUTURE_REVISION or COMPACTED
     */
    RangeScan(ReadSnapshot snapshot, RangeQuery query) {
        if (!query.isInKeyOrder() || query.content() == Content.COUNT_ONLY) {
            throw new IllegalArgumentException("a scan only supports key order and returns pairs");
        }
        this.snapshot = snapshot;
        this.query = query;
        this.revision = snapshot.revisionToRead(query.revision());
        this.keys = new RevisionKeyIterator(snapshot, revision, snapshot.index().cursor(query.range()));
        this.remaining = query.limit() > 0 ? query.limit() : Long.MAX_VALUE;
        advance();
    }

    public boolean isEnded() {
        return ended || remaining == 0;
    }

    /** Returns whether the limit left out further pairs. Only valid at the end. */
    public boolean hasMore() {
        return !ended;
    }

    /**
     * Returns the number of keys in the range at the revision, regardless of limit and filter. Reads the whole range if
     * the revision isn't the newest.
     */
    public long count() {
        return new RangeReader(snapshot, query.at(revision)).count();
    }

    /**
     * Returns the next encoded pairs: at least one unless the scan has ended, then more until a limit is reached.
     *
     * @throws dev.pharos.kvstore.model.RequestRejectedException COMPACTED if the revision has been compacted
     */
    public List<Bytes> next(int maxPairs, long maxBytes) {
        List<Bytes> page = new ArrayList<>();
        long bytes = 0;
        try (KeyValueFetcher pairs = new KeyValueFetcher(snapshot, revision, Math.min(maxPairs, remaining))) {
            while (!isEnded() && (page.isEmpty() || (page.size() < maxPairs && bytes < maxBytes))) {
                Bytes pair = query.content() == Content.KEYS_ONLY
                        ? keys.withoutPair().encoded()
                        : pairs.readEncoded(keys);
                page.add(pair);
                bytes += pair.length();
                remaining--;
                advance();
            }
        }
        return page;
    }

    private void advance() {
        do {
            ended = !keys.next();
        } while (!ended && !query.filter().passes(keys.createRevision(), keys.modifiedRevision()));
    }
}
