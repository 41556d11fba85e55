package dev.pharos.kvstore.bbolt;

import dev.pharos.kvstore.bbolt.BoltDatabase.BucketLocation;
import dev.pharos.kvstore.bbolt.Page.ElementKind;
import java.nio.channels.FileChannel;
import java.util.Optional;

/** A bucket of an open database file. Thread-safe. */
public final class StoredBucket implements BucketRows {
    private static final int SCAN_BUFFER_BYTES = 1 << 17;
    private static final int LOOKUP_BUFFER_BYTES = 1 << 13;

    private final FileChannel channel;
    private final MetaPage meta;
    private final String name;
    private final BucketLocation location;

    StoredBucket(FileChannel channel, MetaPage meta, String name, BucketLocation location) {
        this.channel = channel;
        this.meta = meta;
        this.name = name;
        this.location = location;
    }

    @Override
    public String name() {
        return name;
    }

    /**
     * Returns a cursor over the rows in the file. It needs a fixed-size buffer and one page per level of the tree.
     * Damage is reported with a {@code BoltDatabaseException}, here and by the cursor.
     */
    @Override
    public BucketCursor rows() {
        BufferedFileReader file = new BufferedFileReader(channel, meta.sizeBytes(), SCAN_BUFFER_BYTES);
        return TreeCursor.open(file, meta, location.root(file, meta, name), ElementKind.ROW);
    }

    /** Returns the value of a key. Only checks the pages on the path to it. */
    Optional<byte[]> get(byte[] key) {
        BufferedFileReader file = new BufferedFileReader(channel, meta.sizeBytes(), LOOKUP_BUFFER_BYTES);
        return TreeCursor.get(file, meta, location.root(file, meta, name), key);
    }
}
