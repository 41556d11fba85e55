package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.backend.BackendException;
import dev.pharos.wire.value.Bytes;

/**
 * Reads the revision numbers and the lease of an encoded pair without decoding its key and value. This matters when the
 * index is built, because a store reads all its pairs at startup. Not thread-safe; reusable.
 */
final class KeyValueMetadata {
    private static final int CREATE_REVISION = 2 << 3;
    private static final int VERSION = 4 << 3;
    private static final int LEASE = 6 << 3;
    private static final int VARINT = 0;
    private static final int LENGTH_DELIMITED = 2;
    private static final int WIRE_TYPE = 0x7;
    private static final int VARINT_BITS = 64;

    private Bytes pair = Bytes.EMPTY;
    private int position;
    private long createRevision;
    private long version;
    private long lease;

    KeyValueMetadata read(Bytes encoded) {
        pair = encoded;
        position = 0;
        createRevision = 0;
        version = 0;
        lease = 0;
        while (position < pair.length()) {
            field((int) varint());
        }
        return this;
    }

    long createRevision() {
        return createRevision;
    }

    long version() {
        return version;
    }

    long lease() {
        return lease;
    }

    private void field(int tag) {
        if ((tag & WIRE_TYPE) == LENGTH_DELIMITED) {
            long length = varint();
            if (length < 0 || length > pair.length() - position) {
                throw damaged();
            }
            position += (int) length;
        } else if ((tag & WIRE_TYPE) == VARINT) {
            number(tag, varint());
        } else {
            throw damaged();
        }
    }

    private void number(int tag, long value) {
        if (tag == CREATE_REVISION) {
            createRevision = value;
        } else if (tag == VERSION) {
            version = value;
        } else if (tag == LEASE) {
            lease = value;
        }
    }

    private long varint() {
        long value = 0;
        for (int shift = 0; shift < VARINT_BITS; shift += 7) {
            if (position == pair.length()) {
                throw damaged();
            }
            byte next = pair.byteAt(position++);
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw damaged();
    }

    private BackendException damaged() {
        return new BackendException("the store is damaged: a key-value pair of " + pair.length()
                + " bytes is malformed at byte " + position);
    }
}
