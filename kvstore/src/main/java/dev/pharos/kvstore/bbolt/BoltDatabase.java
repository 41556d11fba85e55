package dev.pharos.kvstore.bbolt;

import dev.pharos.kvstore.bbolt.Page.ElementKind;
import dev.pharos.kvstore.bbolt.Page.PageFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A bbolt database file, opened for reading. Saved snapshots, which end with a digest, can be opened too. Opening reads
 * the meta pages and the root bucket; everything else is read when it is needed, and damage is reported at that time as
 * a {@link BoltDatabaseException}. Thread-safe; the file must not change while it is open. Interrupting a thread while
 * it reads closes the file for all threads, as with every {@link FileChannel}.
 */
public final class BoltDatabase implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 13;

    private final FileChannel channel;
    private final MetaPage meta;
    private final Map<String, StoredBucket> buckets;

    private BoltDatabase(FileChannel channel, MetaPage meta, Map<String, StoredBucket> buckets) {
        this.channel = channel;
        this.meta = meta;
        this.buckets = buckets;
    }

    /**
     * Opens a file, and reads the meta pages and the root bucket.
     *
     * @throws BoltDatabaseException if it isn't a bbolt database, or is truncated or damaged
     * @throws UncheckedIOException if it can't be read
     */
    public static BoltDatabase open(Path path) {
        FileChannel channel;
        try {
            channel = FileChannel.open(path, StandardOpenOption.READ);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        try {
            return read(channel);
        } catch (IOException e) {
            throw new UncheckedIOException(closeAfter(channel, e));
        } catch (RuntimeException e) {
            throw closeAfter(channel, e);
        }
    }

    private static <E extends Exception> E closeAfter(FileChannel channel, E reason) {
        try {
            channel.close();
        } catch (IOException e) {
            reason.addSuppressed(e);
        }
        return reason;
    }

    private static BoltDatabase read(FileChannel channel) throws IOException {
        long size = channel.size();
        BufferedFileReader file = new BufferedFileReader(channel, size, BUFFER_BYTES);
        MetaPage meta = new MetaPageReader(file, size).newest();
        return new BoltDatabase(channel, meta, readRootBucket(channel, file, meta));
    }

    private static Map<String, StoredBucket> readRootBucket(
            FileChannel channel, BufferedFileReader file, MetaPage meta) {
        Page root = Page.numbered(file, meta, meta.rootPage());
        Map<String, StoredBucket> buckets = new LinkedHashMap<>();
        try (TreeCursor entries = TreeCursor.open(file, meta, root, ElementKind.BUCKET)) {
            while (entries.next()) {
                if (buckets.size() == PageFormat.MAX_BUCKETS) {
                    throw new BoltDatabaseException(
                            "the root bucket contains more than " + PageFormat.MAX_BUCKETS + " buckets");
                }
                String name = new String(entries.key(), StandardCharsets.ISO_8859_1);
                BucketLocation location = BucketLocation.of(entries, file, name);
                buckets.put(name, new StoredBucket(channel, meta, name, location));
            }
        }
        return buckets;
    }

    /** Returns the size of the pages in use; the file may be longer. */
    public long sizeBytes() {
        return meta.sizeBytes();
    }

    /** Returns all buckets, sorted by name. */
    public List<StoredBucket> buckets() {
        return List.copyOf(buckets.values());
    }

    public Optional<StoredBucket> bucket(String name) {
        return Optional.ofNullable(buckets.get(name));
    }

    /** Returns a value; empty if the bucket or the key is missing. */
    public Optional<byte[]> get(String bucket, byte[] key) {
        return bucket(bucket).flatMap(found -> found.get(key));
    }

    /** Closes the file. Its cursors and buckets can't be used afterwards. */
    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Finds the current meta page: the one with a valid checksum and the higher transaction id. */
    private record MetaPageReader(BufferedFileReader file, long size) {

        MetaPage newest() {
            Optional<MetaPage> first = at(0);
            Optional<MetaPage> second = first.isPresent() ? second(first.get().pageSize()) : searchSecond();
            MetaPage meta = first.flatMap(a -> second.map(b -> newer(a, b)))
                    .or(() -> first)
                    .or(() -> second)
                    .orElseThrow(() -> new BoltDatabaseException("neither page 0 nor page 1 is a valid meta page"));
            long pages = size / meta.pageSize();
            if (meta.highWater() < PageFormat.FIRST_TREE_PAGE || meta.highWater() > pages) {
                throw new BoltDatabaseException("meta page " + (meta.txid() & 1) + " declares "
                        + Long.toUnsignedString(meta.highWater()) + " pages, but the file has " + pages);
            }
            return meta;
        }

        private static MetaPage newer(MetaPage a, MetaPage b) {
            return Long.compareUnsigned(a.txid(), b.txid()) > 0 ? a : b;
        }

        private Optional<MetaPage> second(int pageSize) {
            return at(pageSize).filter(meta -> meta.pageSize() == pageSize);
        }

        /**
         * If the first meta page is damaged, the page size is unknown, so all possible positions of the second one are
         * tried.
         */
        private Optional<MetaPage> searchSecond() {
            for (int pageSize = MetaPage.MIN_PAGE_SIZE; pageSize <= MetaPage.MAX_PAGE_SIZE; pageSize *= 2) {
                Optional<MetaPage> found = second(pageSize);
                if (found.isPresent()) {
                    return found;
                }
            }
            return Optional.empty();
        }

        private Optional<MetaPage> at(long position) {
            return position + MetaPage.BYTES <= size
                    ? MetaPage.decode(file.read(position, MetaPage.BYTES))
                    : Optional.empty();
        }
    }

    /**
     * The location of a bucket's root page: a page number, or a position inside the root bucket if {@code rootPage} is
     * 0.
     */
    record BucketLocation(long rootPage, long inlineStart, int inlineBytes) {
        /** Reads the location from the current entry of a cursor over the root bucket. */
        static BucketLocation of(TreeCursor entry, BufferedFileReader file, String name) {
            int inlineBytes = entry.valueBytes() - PageFormat.BUCKET_BYTES;
            if (inlineBytes < 0) {
                throw new BoltDatabaseException(
                        "the root bucket has only " + entry.valueBytes() + " bytes for the bucket " + name);
            }
            byte[] head = file.read(entry.valueStart(), PageFormat.BUCKET_BYTES);
            long rootPage = ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getLong();
            if (rootPage == 0 && inlineBytes < PageFormat.HEADER_BYTES) {
                throw new BoltDatabaseException("the root bucket has no root page for the bucket " + name);
            }
            return new BucketLocation(rootPage, entry.valueStart() + PageFormat.BUCKET_BYTES, inlineBytes);
        }

        Page root(BufferedFileReader file, MetaPage meta, String name) {
            return rootPage == 0
                    ? Page.inline(file, "the page inside bucket " + name, inlineStart, inlineBytes)
                    : Page.numbered(file, meta, rootPage);
        }
    }
}
