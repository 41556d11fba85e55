package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.wire.value.Bytes;
import org.jspecify.annotations.Nullable;

/** An immutable copy of a {@link KeyState}. */
record KeySnapshot(
        Bytes key,
        long modifiedRevision,
        int modifiedSub,
        long createRevision,
        long version,
        @Nullable Bytes pair) implements KeyState {

    static KeySnapshot of(KeyState state) {
        return new KeySnapshot(
                state.key(),
                state.modifiedRevision(),
                state.modifiedSub(),
                state.createRevision(),
                state.version(),
                state.pair());
    }

    static KeySnapshot of(IndexEntry entry) {
        return new KeySnapshot(
                entry.key(),
                entry.modifiedRevision(),
                entry.modifiedSub(),
                entry.createRevision(),
                entry.version(),
                null);
    }
}
