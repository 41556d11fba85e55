package dev.pharos.recovery.undo;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.recovery.backup.LiveCluster;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * The pairs of a range at one revision of a cluster, in order. Each iteration reads them again, in pages, and blocks.
 */
public record KeyPages(LiveCluster cluster, KeyRange range, long revision) implements Iterable<KeyValue> {
    private static final int PAGE_KEYS = 500;

    /** Returns the pairs at the cluster's present revision. The user must be allowed to read the range. */
    public static KeyPages present(LiveCluster cluster, KeyRange range) {
        return new KeyPages(
                cluster, range, new KeyPages(cluster, range, 0).header().getRevision());
    }

    public ResponseHeader header() {
        return read(range.key(), 1).getHeader();
    }

    /** Returns false if the revision is compacted. */
    public boolean isAvailable() {
        try {
            RangeResponse unused = read(range.key(), 1);
            return true;
        } catch (CallFailedException failure) {
            if (failure.is(EtcdError.COMPACTED)) {
                return false;
            }
            throw failure;
        }
    }

    private RangeResponse read(Bytes from, int limit) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(from.toByteString())
                .setRangeEnd(range.rangeEnd().toByteString())
                .setRevision(revision)
                .setLimit(limit)
                .build();
        return Futures.await(cluster.client().rpc().kv().range(request, cluster.timeout()));
    }

    @Override
    public Iterator<KeyValue> iterator() {
        return new Iterator<>() {
            private RangeResponse page = read(range.key(), PAGE_KEYS);
            private int next;

            @Override
            public boolean hasNext() {
                if (next == page.getKvsCount() && page.getMore()) {
                    page = read(
                            Bytes.fromByteString(page.getKvs(next - 1).getKey()).successor(), PAGE_KEYS);
                    next = 0;
                }
                return next < page.getKvsCount();
            }

            @Override
            public KeyValue next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return page.getKvs(next++);
            }
        };
    }
}
