package dev.pharos.client.watch;

import java.util.List;

/**
 * The events that a watch delivers at one time, sorted by revision. Events of the same revision are never split.
 *
 * @param revision the revision up to which all events have been delivered, including this batch
 */
public record WatchBatch(Origin origin, long revision, List<WatchEvent> events) {
    /** The origin of a batch, which tells a listener how to apply the events to a local copy of the keys. */
    public enum Origin {
        /** The batch contains the changes as they happened. */
        EVENTS,
        /**
         * The batch contains the complete current state, which replaces the local copy.
         *
         * <p>A watch starts with a snapshot if the initial state was requested. Any watch can also deliver a snapshot
         * later if the changes cannot be determined. This happens after a restore from a backup, or if the state before
         * the start revision has been compacted.
         */
        SNAPSHOT,
        /**
         * The batch contains the difference between the last delivered state and the current state. The client computes
         * this difference if a compaction has removed events that were not delivered yet.
         *
         * <p>A key that changed several times appears only once. If a key was deleted and created again, only its
         * create revision reveals the deletion. A deletion has the revision at which the client found the key missing.
         */
        RESYNC
    }

    public WatchBatch {
        events = List.copyOf(events);
    }
}
