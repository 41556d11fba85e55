package dev.pharos.kvstore.operations;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.Content;
import dev.pharos.kvstore.model.RangeQuery.Filter;
import dev.pharos.kvstore.model.RangeQuery.Sort;
import dev.pharos.kvstore.model.RangeQuery.SortTarget;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.RangeReader.RangeSize;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.validation.RangeQueryMapper;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.KeyRange;
import java.util.List;

/** Estimates the memory of a read from the index, before anything is read. */
public final class ReadCost {

    private static final long DEFAULT_KEY_BYTES = 48;

    /** The objects that describe a pair while a response is built, besides its bytes. */
    private static final long BYTES_PER_PAIR = 200;

    private ReadCost() {}

    public static boolean isNewest(RangeQuery query, ReadView view) {
        return query.revision() <= 0 || query.revision() == view.revision();
    }

    /**
     * Returns whether the query takes one lookup. Reading an earlier version of a key takes a lookup for each later
     * one.
     */
    public static boolean isLookup(RangeQuery query, ReadView view) {
        if (isNewest(query, view)) {
            return query.range().isSingle() || query.content() == Content.COUNT_ONLY;
        }
        if (!query.range().isSingle()) {
            return false;
        }
        IndexEntry entry = view.entry(query.range().key());
        return entry == null || entry.modifiedRevision() <= query.revision();
    }

    /** Returns the maximum number of pairs in the result, counted at the newest revision. */
    public static long maxPairs(RangeQuery query, ReadView view) {
        long limit = query.limit() > 0 && query.filter().isNone() ? query.limit() : Long.MAX_VALUE;
        return Math.min(limit, view.count(query.range()));
    }

    /** Returns the memory of all pairs in a range at the newest revision. */
    static long bytes(KeyRange range, ReadView view) {
        if (range.isSingle()) {
            IndexEntry entry = view.entry(range.key());
            return entry != null && entry.isLive() ? entry.pairBytes() + BYTES_PER_PAIR : 0;
        }
        return view.pairBytes(range, 0) + view.count(range) * BYTES_PER_PAIR;
    }

    /** Returns an upper bound for the memory of a query's result. */
    public static long bytes(RangeQuery query, ReadView view) {
        if (query.content() == Content.COUNT_ONLY) {
            return 0;
        }
        if (isPast(query, view)) {
            return bytesInThePast(query, view);
        }
        if (query.range().isSingle() && readsValues(query)) {
            return bytes(query.range(), view);
        }
        long count = view.count(query.range());
        long max = query.limit() > 0 ? Math.min(query.limit(), count) : count;
        boolean isPrefixOfRange = max == count || (query.filter().isNone() && query.isInKeyOrder());
        if (isPrefixOfRange && readsValues(query)) {
            return view.pairBytes(query.range(), max) + max * BYTES_PER_PAIR;
        }
        return largest(query, view, max, isPrefixOfRange ? max : count) + max * BYTES_PER_PAIR;
    }

    /** A future revision is not treated as past, because it may exist by the time a write is applied. */
    private static boolean isPast(RangeQuery query, ReadView view) {
        return query.revision() > 0 && query.revision() < view.revision();
    }

    private static boolean readsValues(RangeQuery query) {
        return query.content() != Content.KEYS_ONLY || query.sort().target() == SortTarget.VALUE;
    }

    /** Returns a bound for the sum of the largest pairs or keys among the first ones of a range. */
    private static long largest(RangeQuery query, ReadView view, long wanted, long among) {
        long usual = readsValues(query) ? view.pairBytes(query.range(), 0) / Math.max(1, among) * 2 : DEFAULT_KEY_BYTES;
        long largest = 0;
        long excess = 0;
        IndexCursor entry = view.cursor(query.range());
        for (long left = among; left > 0 && entry.nextLive(); left--) {
            long bytes = readsValues(query) ? entry.pairBytes() : entry.keyLength();
            largest = Math.max(largest, bytes);
            excess += Math.max(0, bytes - usual);
        }
        return Math.min(wanted * largest, wanted * usual + excess);
    }

    /** The index has no sizes of old values, so every value replaced since then may be in a sorted result. */
    private static long bytesInThePast(RangeQuery query, ReadView view) {
        RangeQuery unsorted =
                query.withSort(Sort.BY_KEY).withContent(readsValues(query) ? Content.PAIRS : query.content());
        try {
            boolean isExact = query.isInKeyOrder() || query.limit() <= 0;
            RangeQuery all = unsorted.withLimit(0).withFilter(Filter.NONE);
            RangeSize size = view.size(isExact ? unsorted : all);
            long objects = (query.limit() > 0 ? Math.min(query.limit(), size.count()) : size.count()) * BYTES_PER_PAIR;
            if (isExact) {
                return size.pairBytes() + objects;
            }
            long unchanged = view.size(all.at(0).withFilter(new Filter(0, query.revision(), 0, 0)))
                    .pairBytes();
            return size.pairBytes() - unchanged + bytes(query.at(0), view) + objects;
        } catch (RequestRejectedException rejected) {
            if (rejected.error() != EtcdError.COMPACTED) {
                throw rejected;
            }

            // The read reports it.
            return 0;
        }
    }

    /** Returns the approximate memory that the ranges of a transaction need, for the larger branch. */
    static long bytes(TxnRequest txn, ReadView view) {
        return Math.max(bytes(txn.getSuccessList(), view), bytes(txn.getFailureList(), view));
    }

    private static long bytes(List<RequestOp> branch, ReadView view) {
        long bytes = 0;
        for (RequestOp operation : branch) {
            bytes += switch (operation.getRequestCase()) {
                case REQUEST_RANGE -> bytesInTxn(RangeQueryMapper.of(operation.getRequestRange()), view);
                case REQUEST_TXN -> bytes(operation.getRequestTxn(), view);
                case REQUEST_DELETE_RANGE -> bytes(operation.getRequestDeleteRange(), view);
                case REQUEST_PUT -> bytes(operation.getRequestPut(), view);
                case REQUEST_NOT_SET -> 0;
            };
        }
        return bytes;
    }

    /** A count needs no memory. But a metered view must reject a long one now, before the transaction is applied. */
    private static long bytesInTxn(RangeQuery query, ReadView view) {
        if (query.content() == Content.COUNT_ONLY
                && isPast(query, view)
                && query.revision() >= view.compactRevision()) {
            view.range(query);
        }
        return bytes(query, view);
    }

    /** Returns the memory of the previous pair, if the put returns it. */
    static long bytes(PutRequest request, ReadView view) {
        return request.getPrevKv() ? bytes(KeyRange.from(request.getKey(), ByteString.EMPTY), view) : 0;
    }

    /** Returns the error for a response that is larger than the whole budget. */
    public static RequestRejectedException tooLarge(long bytes, long limit) {
        return new RequestRejectedException(
                EtcdError.REQUEST_TOO_LARGE,
                "the request needs " + bytes + " bytes of memory, but the limit is " + limit
                        + ". Read the range in key order and in pages: set a limit, start each page after the"
                        + " last key of the previous one, and use the revision in the header of the first page.");
    }

    /** Returns the memory of the previous pairs, if the delete returns them. */
    static long bytes(DeleteRangeRequest request, ReadView view) {
        return request.getPrevKv() ? bytes(KeyRange.from(request.getKey(), request.getRangeEnd()), view) : 0;
    }
}
