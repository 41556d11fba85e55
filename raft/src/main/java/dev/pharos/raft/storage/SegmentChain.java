package dev.pharos.raft.storage;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The segments of a log, oldest first, and which of them contain the snapshot markers. Not thread-safe. */
final class SegmentChain {
    private final Deque<SegmentName> segments = new ArrayDeque<>();
    private final TreeMap<Long, Long> sequenceByMarker = new TreeMap<>();

    SegmentChain(Collection<SegmentName> segments) {
        this.segments.addAll(segments);
    }

    void add(SegmentName segment) {
        segments.addLast(segment);
    }

    SegmentName newest() {
        return segments.getLast();
    }

    int size() {
        return segments.size();
    }

    /** Records that the marker of the snapshot at {@code index} is in the segment {@code sequence}. */
    void marked(long index, long sequence) {
        sequenceByMarker.put(index, sequence);
    }

    SegmentName oldest() {
        return segments.getFirst();
    }

    /**
     * Removes and returns the segments that are no longer needed: all their entries are at or below {@code upToIndex},
     * and they come before the newest marker in that range, at which the recovery starts. Removes nothing if there is
     * no such marker, and always leaves at least {@code keep} segments.
     */
    List<SegmentName> release(long upToIndex, int keep) {
        List<SegmentName> released = new ArrayList<>();
        Map.Entry<Long, Long> start = sequenceByMarker.floorEntry(upToIndex);
        while (start != null && segments.size() > keep && segments.getFirst().sequence() < start.getValue()) {
            SegmentName oldest = segments.removeFirst();
            if (segments.getFirst().firstIndex() > upToIndex + 1) {
                segments.addFirst(oldest);
                break;
            }
            released.add(oldest);
        }
        long first = segments.getFirst().sequence();
        sequenceByMarker.values().removeIf(sequence -> sequence < first);
        return released;
    }
}
