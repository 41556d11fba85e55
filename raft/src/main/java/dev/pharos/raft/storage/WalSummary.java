package dev.pharos.raft.storage;

import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.HardState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The first pass of the recovery: reads everything except the entries. */
final class WalSummary implements RecordVisitor {
    private final SegmentChain chain;
    private final List<EntryId> markers = new ArrayList<>();
    private HardState hardState = HardState.INITIAL;
    private long lastIndex;
    private @Nullable LogIdentity identity;

    WalSummary(List<SegmentName> segments) {
        this.chain = new SegmentChain(segments);
    }

    @Override
    public void segment(SegmentName segment) {
        lastIndex = Math.max(lastIndex, segment.firstIndex() - 1);
    }

    @Override
    public void identity(LogIdentity found) {
        if (identity != null && !identity.equals(found)) {
            throw new MalformedRecordException("the log of " + identity + " goes on as that of " + found);
        }
        identity = found;
    }

    /**
     * The checksum doesn't cover the type of a record, and entries and hard states have similar encodings. If one was
     * taken for the other, it has values that no member writes.
     */
    @Override
    public void hardState(HardState found) {
        if (found.term() < hardState.term()) {
            throw new MalformedRecordException("after " + hardState + " comes " + found);
        }
        hardState = found;
    }

    @Override
    public void entry(Entry entry) {
        if (entry.index() <= 0 || entry.term() < 0) {
            throw new MalformedRecordException("an entry at the impossible position " + entry.id());
        }
        if (entry.index() <= hardState.commit()) {
            throw new MalformedRecordException(
                    "entry " + entry.id() + " comes after " + hardState.commit() + " is committed");
        }
        if (isMistakenHardState(entry)) {
            throw new MalformedRecordException(
                    "entry " + entry.id() + " replaces an entry, but looks like a hard state whose type is damaged");
        }
        lastIndex = entry.index();
    }

    /**
     * A hard state of term 1 or 2 also decodes as a membership change without data at its commit index. As an entry, it
     * would replace the committed entry and truncate the log after it.
     */
    private boolean isMistakenHardState(Entry entry) {
        return entry.changesMembership()
                && entry.data().isEmpty()
                && entry.type().number() >= hardState.term()
                && entry.index() <= lastIndex;
    }

    @Override
    public void marker(SnapshotMarker marker, SegmentName segment) {
        if (marker.at().index() < 0) {
            throw new MalformedRecordException("a snapshot marker at the impossible position " + marker.at());
        }
        markers.add(marker.at());
        lastIndex = Math.max(lastIndex, marker.at().index());
        chain.marked(marker.at().index(), segment.sequence());
    }

    SegmentChain chain() {
        return chain;
    }

    /** Returns the positions of all markers, in the order of the log. */
    List<EntryId> markers() {
        return markers;
    }

    HardState hardState() {
        return hardState;
    }

    LogIdentity identity() {
        if (identity == null) {
            throw new IllegalStateException("no segment was read");
        }
        return identity;
    }
}
