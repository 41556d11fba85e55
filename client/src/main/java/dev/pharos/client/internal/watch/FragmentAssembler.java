package dev.pharos.client.internal.watch;

import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import java.util.ArrayList;
import java.util.List;

/**
 * Joins fragmented watch responses, so that the events of a revision are never split. Complete revisions are passed on
 * at once; at most one incomplete revision and one fragment are buffered. Owner: that of the watch.
 */
final class FragmentAssembler {
    /** The events of the incomplete revision. */
    private final List<Event> buffered = new ArrayList<>();

    private long bufferedBytes;

    boolean isEmpty() {
        return buffered.isEmpty();
    }

    /** Returns the size of the incomplete revision. */
    long bufferedBytes() {
        return bufferedBytes;
    }

    int bufferedEvents() {
        return buffered.size();
    }

    void clear() {
        buffered.clear();
        bufferedBytes = 0;
    }

    /** Adds a response and returns the events of all complete revisions, which may be none. */
    WatchResponse join(WatchResponse part) {
        if (buffered.isEmpty() && !part.getFragment()) {
            return part;
        }
        int known = buffered.size();
        buffered.addAll(part.getEventsList());
        int complete = part.getFragment() ? startOfLastRevision(known) : buffered.size();
        WatchResponse joined = part.toBuilder()
                .clearEvents()
                .addAllEvents(buffered.subList(0, complete))
                .setFragment(false)
                .build();
        buffered.subList(0, complete).clear();
        bufferedBytes = complete == 0
                ? bufferedBytes + part.getSerializedSize()
                : buffered.stream().mapToLong(Event::getSerializedSize).sum();
        return joined;
    }

    /** The first {@code known} events belong to one revision, so only later ones are checked. */
    private int startOfLastRevision(int known) {
        if (buffered.isEmpty()) {
            return 0;
        }
        long last = revision(buffered.size() - 1);
        int start = buffered.size() - 1;
        while (start > known && revision(start - 1) == last) {
            start--;
        }
        return start == known && known > 0 && revision(0) == last ? 0 : start;
    }

    private long revision(int index) {
        return buffered.get(index).getKv().getModRevision();
    }
}
