package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.EncodedKeyValue.Metadata;
import dev.pharos.wire.value.Bytes;
import org.jspecify.annotations.Nullable;

/** A key that is alive at some revision, with the position of its record. */
interface KeyState {
    Bytes key();

    long modifiedRevision();

    int modifiedSub();

    long createRevision();

    long version();

    /** Returns the encoded pair if it has already been read, otherwise null. */
    @Nullable
    Bytes pair();

    /** Returns a pair without value and lease, from the data in the index. */
    default EncodedKeyValue withoutPair() {
        return EncodedKeyValue.of(key(), Bytes.EMPTY, new Metadata(createRevision(), modifiedRevision(), version(), 0));
    }

    /** Returns a pair with only the revisions and the version, which is cheap however long the key is. */
    default EncodedKeyValue onlyNumbers() {
        return EncodedKeyValue.of(
                Bytes.EMPTY, Bytes.EMPTY, new Metadata(createRevision(), modifiedRevision(), version(), 0));
    }
}
