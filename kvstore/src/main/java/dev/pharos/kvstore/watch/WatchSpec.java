package dev.pharos.kvstore.watch;

import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.EnumSet;
import java.util.Set;

/**
 * The parameters of a watch.
 *
 * @param watchId the id that the client has chosen; 0 to let the server choose
 * @param range an empty key means the lowest one
 * @param startRevision the revision of the first event; 0 for all new events
 */
public record WatchSpec(long watchId, KeyRange range, long startRevision, Set<WatchFlag> flags) {
    private static final Bytes MIN_KEY = Bytes.fromHex("00");

    public WatchSpec {
        // Copies the keys: watchers live long and must not keep the whole requests in memory.
        Bytes key = range.key().isEmpty() ? MIN_KEY : range.key().compact();
        range = new KeyRange(key, range.rangeEnd().compact());
        flags = Set.copyOf(flags);
    }

    /** Converts a request. Like etcd, it ignores unknown filters. */
    public static WatchSpec from(WatchCreateRequest request) {
        Set<WatchFlag> flags = EnumSet.noneOf(WatchFlag.class);
        for (WatchCreateRequest.FilterType filter : request.getFiltersList()) {
            switch (filter) {
                case NOPUT -> flags.add(WatchFlag.NO_PUT);
                case NODELETE -> flags.add(WatchFlag.NO_DELETE);
                case UNRECOGNIZED -> {}
            }
        }
        if (request.getPrevKv()) {
            flags.add(WatchFlag.PREVIOUS);
        }
        if (request.getProgressNotify()) {
            flags.add(WatchFlag.PROGRESS);
        }
        if (request.getFragment()) {
            flags.add(WatchFlag.FRAGMENT);
        }
        KeyRange range = KeyRange.from(request.getKey(), request.getRangeEnd());
        return new WatchSpec(request.getWatchId(), range, request.getStartRevision(), flags);
    }

    /** The optional flags of a watch request. */
    public enum WatchFlag {
        NO_PUT,
        NO_DELETE,
        /** Send the previous pair with each event. */
        PREVIOUS,
        /** Send progress notifications while there are no events. */
        PROGRESS,
        /** Large responses may be split into fragments. */
        FRAGMENT
    }
}
