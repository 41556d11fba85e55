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
        return new TreeCursor(tree(SCAN_BUFFER_BYTES), ElementKind.ROW);
    }

    /** Returns the value of a key. Only checks the pages on the path to it. */
    Optional<byte[]> get(byte[] key) {
        return tree(LOOKUP_BUFFER_BYTES).get(key);
    }

    private BucketTree tree(int bufferBytes) {
        BufferedFileReader file = new BufferedFileReader(channel, meta.sizeBytes(), bufferBytes);
        return BucketTree.at(file, meta, location.root(file, meta, name));
    }
}
