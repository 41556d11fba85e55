package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.backend.BackendException;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.wire.value.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A change of a key, stored under its sub-revision.
 *
 * @param previous the sub-revision of the key's previous record
 * @param pair the encoded pair; it contains only the key for a deletion
 */
public record HistoryRow(Kind kind, SubRevision revision, SubRevision previous, Bytes pair) {
    private static final int KEY_BYTES = Long.BYTES + Integer.BYTES;

    public static byte[] key(long revision, int sub) {
        byte[] key = new byte[KEY_BYTES];
        BigEndian.putLong(key, 0, revision);
        BigEndian.putInt(key, Long.BYTES, sub);
        return key;
    }

    static SubRevision revisionOf(byte[] key) {
        if (key.length != KEY_BYTES) {
            throw new BackendException("the store is damaged: a history record has a key of " + key.length + " bytes");
        }
        return new SubRevision(BigEndian.getLong(key, 0), BigEndian.getInt(key, Long.BYTES));
    }

    public static HistoryRow parse(byte[] key, byte[] value) {
        return parse(revisionOf(key), value);
    }

    static HistoryRow parse(SubRevision subRevision, byte[] value) {
        Kind kind = RecordHeader.kind(value);
        Bytes pair = Bytes.wrapUnsafe(value, RecordHeader.BYTES, value.length - RecordHeader.BYTES);
        return new HistoryRow(kind, subRevision, RecordHeader.revision(value), pair);
    }

    /** Returns the key and the value of the row in one array. */
    byte[] encode() {
        byte[] head = RecordHeader.of(kind, previous.revision(), previous.sub());
        byte[] packed =
                Arrays.copyOf(key(revision.revision(), revision.sub()), KEY_BYTES + head.length + pair.length());
        System.arraycopy(head, 0, packed, KEY_BYTES, head.length);
        pair.copyTo(packed, KEY_BYTES + head.length);
        return packed;
    }

    static HistoryRow decode(byte[] packed) {
        byte[] key = Arrays.copyOf(packed, KEY_BYTES);
        return parse(revisionOf(key), Arrays.copyOfRange(packed, KEY_BYTES, packed.length));
    }

    public boolean isPut() {
        return kind == Kind.PUT;
    }

    public EncodedKeyValue kv() {
        return EncodedKeyValue.decode(pair);
    }

    Event toEvent() {
        EncodedKeyValue kv = isPut() ? kv() : deletion(kv().key(), revision.revision());
        return new Event(kind, revision.revision(), revision.sub(), kv, previous);
    }

    /** Returns the pair that the event of a delete contains. */
    static EncodedKeyValue deletion(Bytes key, long revision) {
        return EncodedKeyValue.of(key, Bytes.EMPTY, new EncodedKeyValue.Metadata(0, revision, 0, 0));
    }

    /** Returns the size of the record in etcd's encoding, which counts for the size of the store. */
    long storageBytes() {
        return KeyBucketRow.storageBytes(kind, pair);
    }

    public KeyBucketRow toStorage() {
        return new KeyBucketRow(KeyBucketRow.key(kind, revision), pair);
    }

    /** Big-endian numbers in byte arrays. The bytes of non-negative numbers sort like the numbers. */
    static final class BigEndian {
        private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
        private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

        private BigEndian() {}

        static long getLong(byte[] bytes, int offset) {
            return (long) LONG.get(bytes, offset);
        }

        static int getInt(byte[] bytes, int offset) {
            return (int) INT.get(bytes, offset);
        }

        static void putLong(byte[] bytes, int offset, long value) {
            LONG.set(bytes, offset, value);
        }

        static void putInt(byte[] bytes, int offset, int value) {
            INT.set(bytes, offset, value);
        }
    }
}
