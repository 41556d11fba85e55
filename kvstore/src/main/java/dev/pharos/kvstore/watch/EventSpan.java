package dev.pharos.kvstore.watch;

/**
 * All events between two revisions, both inclusive.
 *
 * @param events whole revisions, in order
 */
public record EventSpan(long from, long through, SharedEvents events) {
    /** Returns whether a group with this cursor can continue with the span. */
    public boolean contains(long cursor) {
        return cursor >= from && cursor <= through;
    }

    /** Returns the part of the span up to a revision. */
    public EventSpan upTo(long revision) {
        return revision >= through ? this : new EventSpan(from, revision, events.through(revision));
    }
}
