package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.wire.value.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The newest record of a key, stored under that key. A deleted key keeps a row without a pair until it is compacted.
 *
 * @param pair the encoded pair; empty for a deleted key
 */
public record CurrentRow(Event.Kind kind, SubRevision revision, Bytes pair) {
    public static CurrentRow parse(byte[] value) {
        return new CurrentRow(RecordHeader.kind(value), RecordHeader.revision(value), pairOf(value));
    }

    /** Returns the encoded pair if the row contains the record of this sub-revision, otherwise null. */
    static @Nullable Bytes pairAt(byte[] value, long revision, int sub) {
        return RecordHeader.refersTo(value, revision, sub) ? pairOf(value) : null;
    }

    private static Bytes pairOf(byte[] value) {
        return Bytes.wrapUnsafe(value, RecordHeader.BYTES, value.length - RecordHeader.BYTES);
    }
}
