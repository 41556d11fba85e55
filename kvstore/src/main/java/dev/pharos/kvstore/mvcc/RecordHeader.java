package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.backend.BackendException;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.HistoryRow.BigEndian;

/**
 * The header before a stored pair: one byte for the kind of change, eight for a revision, four for the sub-revision. In
 * the history, it refers to the key's previous record; in the current row of a key, to the record itself.
 */
public final class RecordHeader {
    public static final int BYTES = 1 + Long.BYTES + Integer.BYTES;
    private static final byte PUT = 0;
    private static final byte DELETE = 1;

    private RecordHeader() {}

    static byte[] of(Event.Kind kind, long revision, int sub) {
        byte[] head = new byte[BYTES];
        head[0] = kind == Event.Kind.PUT ? PUT : DELETE;
        BigEndian.putLong(head, 1, revision);
        BigEndian.putInt(head, 1 + Long.BYTES, sub);
        return head;
    }

    static Event.Kind kind(byte[] value) {
        if (value.length < BYTES || (value[0] != PUT && value[0] != DELETE)) {
            throw new BackendException(
                    "the store is damaged: a record of " + value.length + " bytes has no valid header");
        }
        return value[0] == PUT ? Event.Kind.PUT : Event.Kind.DELETE;
    }

    static SubRevision revision(byte[] value) {
        long revision = BigEndian.getLong(value, 1);
        return revision == 0 ? SubRevision.NONE : new SubRevision(revision, BigEndian.getInt(value, 1 + Long.BYTES));
    }

    static boolean refersTo(byte[] value, long revision, int sub) {
        return value.length >= BYTES
                && BigEndian.getLong(value, 1) == revision
                && BigEndian.getInt(value, 1 + Long.BYTES) == sub;
    }
}
