package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.HistoryRow.BigEndian;
import dev.pharos.wire.value.Bytes;

/**
 * A change as etcd stores it in its bucket {@code key}. The key consists of the revision, a {@code _} and the
 * sub-revision, followed by a {@code t} for a deletion.
 */
public record KeyBucketRow(Bytes key, Bytes value) {
    private static final int PUT_KEY_BYTES = 17;
    private static final int DELETE_KEY_BYTES = 18;
    private static final int ROW_OVERHEAD_BYTES = 24;

    static long storageBytes(Kind kind, Bytes value) {
        return (long) (kind == Kind.PUT ? PUT_KEY_BYTES : DELETE_KEY_BYTES) + value.length() + ROW_OVERHEAD_BYTES;
    }

    /** Returns about how much the records of some puts take, given the size of their pairs in a response. */
    static long storageBytesOfPuts(long count, long pairBytes) {
        return pairBytes + count * (PUT_KEY_BYTES + ROW_OVERHEAD_BYTES - EncodedKeyValue.sizeInResponse(0));
    }

    public static Bytes key(Kind kind, SubRevision subRevision) {
        byte[] key = new byte[kind == Kind.PUT ? PUT_KEY_BYTES : DELETE_KEY_BYTES];
        BigEndian.putLong(key, 0, subRevision.revision());
        key[Long.BYTES] = '_';
        BigEndian.putLong(key, Long.BYTES + 1, subRevision.sub());
        if (kind == Kind.DELETE) {
            key[PUT_KEY_BYTES] = 't';
        }
        return Bytes.wrapUnsafe(key);
    }

    /**
     * Parses the revision in a key.
     *
     * @throws IllegalArgumentException if it isn't the key of a change
     */
    public static SubRevision revisionOf(Bytes key) {
        byte[] bytes = key.toByteArray();
        boolean shaped = bytes.length == PUT_KEY_BYTES || (bytes.length == DELETE_KEY_BYTES && bytes[17] == 't');
        if (!shaped || bytes[Long.BYTES] != '_') {
            throw new IllegalArgumentException("not a revision key of the bucket 'key': " + key);
        }
        long revision = BigEndian.getLong(bytes, 0);
        long sub = BigEndian.getLong(bytes, Long.BYTES + 1);
        if (revision < 1 || sub < 0 || sub > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("revision out of range in the key " + key);
        }
        return new SubRevision(revision, (int) sub);
    }

    public SubRevision revision() {
        return revisionOf(key);
    }

    public Kind kind() {
        return key.length() == DELETE_KEY_BYTES ? Kind.DELETE : Kind.PUT;
    }
}
