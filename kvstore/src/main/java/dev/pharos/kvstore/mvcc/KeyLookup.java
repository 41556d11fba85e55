package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.index.IndexEditor;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.index.KeyIndex;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import org.jspecify.annotations.Nullable;

/** The index that a reader uses: a published one, or the one being edited. */
interface KeyLookup {
    @Nullable
    IndexEntry get(Bytes key);

    /** Returns the number of live keys. */
    long count(KeyRange range);

    /** Returns the size of the first pairs of a range in a response; all pairs if the limit is 0 or less. */
    long pairBytes(KeyRange range, long limit);

    IndexCursor cursor(KeyRange range);

    static KeyLookup of(KeyIndex index) {
        return new KeyLookup() {
            @Override
            public @Nullable IndexEntry get(Bytes key) {
                return index.get(key);
            }

            @Override
            public long count(KeyRange range) {
                return index.count(range);
            }

            @Override
            public long pairBytes(KeyRange range, long limit) {
                return index.pairBytes(range, limit);
            }

            @Override
            public IndexCursor cursor(KeyRange range) {
                return index.cursor(range);
            }
        };
    }

    /** Returns a lookup that sees every previous edit. */
    static KeyLookup of(IndexEditor editor) {
        return new KeyLookup() {
            @Override
            public @Nullable IndexEntry get(Bytes key) {
                return editor.get(key);
            }

            @Override
            public long count(KeyRange range) {
                return editor.count(range);
            }

            @Override
            public long pairBytes(KeyRange range, long limit) {
                return editor.pairBytes(range, limit);
            }

            @Override
            public IndexCursor cursor(KeyRange range) {
                return editor.cursor(range);
            }
        };
    }
}
