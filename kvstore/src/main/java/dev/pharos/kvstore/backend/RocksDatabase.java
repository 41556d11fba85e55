package dev.pharos.kvstore.backend;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.backend.Backend.BackendClosedException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteOptions;

/**
 * A RocksDB database with its column family handles. The directory is checked before anything is written: if it
 * contains something else, or the store of a later version, it stays unchanged.
 */
final class RocksDatabase {
    private static final byte[] FORMAT_KEY = "format".getBytes(UTF_8);
    private static final String FORMAT_NAME = "pharos-store ";
    private static final int FORMAT = 1;

    /** RocksDB requires the default column family; it stays empty. */
    private static final byte[] DEFAULT_FAMILY = RocksDB.DEFAULT_COLUMN_FAMILY;

    private final RocksDB rocks;
    private final List<ColumnFamilyHandle> handles;
    private final Map<ColumnFamily, ColumnFamilyHandle> byFamily;
    private final ReferenceCounter counter = new ReferenceCounter();

    private RocksDatabase(RocksDB rocks, List<ColumnFamilyHandle> handles) {
        this.rocks = rocks;
        this.handles = List.copyOf(handles);
        this.byFamily = new EnumMap<>(ColumnFamily.class);
        int position = 1;
        for (ColumnFamily family : ColumnFamily.values()) {
            byFamily.put(family, handles.get(position));
            position++;
        }
    }

    static RocksDatabase open(Path directory, RocksOptions rocksOptions) {
        requireStoreOrEmpty(directory);
        RocksDatabase opened = open(directory, rocksOptions, RocksDB::open);
        try {
            opened.checkFormat(directory, true);
        } catch (BackendException rejected) {
            opened.close();
            throw rejected;
        }
        return opened;
    }

    /** Opens a store without changing its files, and reads all of them. */
    static RocksDatabase openVerified(Path directory, RocksOptions rocksOptions) {
        RocksDatabase opened = open(directory, rocksOptions, RocksDB::openReadOnly);
        try {
            opened.checkFormat(directory, false);
            opened.rocks.verifyChecksum();
            return opened;
        } catch (RocksDBException | BackendException damage) {
            opened.close();
            throw new BackendException("cannot verify the store in " + directory + ": " + damage.getMessage(), damage);
        }
    }

    private interface Opener {
        RocksDB open(
                DBOptions options,
                String directory,
                List<ColumnFamilyDescriptor> families,
                List<ColumnFamilyHandle> handles)
                throws RocksDBException;
    }

    private static RocksDatabase open(Path directory, RocksOptions rocksOptions, Opener opener) {
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        descriptors.add(new ColumnFamilyDescriptor(DEFAULT_FAMILY, rocksOptions.smallFamily()));
        for (ColumnFamily family : ColumnFamily.values()) {
            descriptors.add(new ColumnFamilyDescriptor(family.nameBytes(), rocksOptions.family(family)));
        }
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try {
            return new RocksDatabase(
                    opener.open(rocksOptions.database(), directory.toString(), descriptors, handles), handles);
        } catch (RocksDBException failed) {
            throw new BackendException("cannot open the store in " + directory + ": " + failed.getMessage(), failed);
        }
    }

    RocksDB rocks() {
        return rocks;
    }

    ReferenceCounter counter() {
        return counter;
    }

    ColumnFamilyHandle handle(ColumnFamily family) {
        ColumnFamilyHandle handle = byFamily.get(family);
        if (handle == null) {
            throw new IllegalStateException("unknown column family " + family);
        }
        return handle;
    }

    List<ColumnFamilyHandle> handles() {
        return handles;
    }

    Map<ColumnFamily, Integer> familyIds() {
        Map<ColumnFamily, Integer> ids = new EnumMap<>(ColumnFamily.class);
        byFamily.forEach((family, handle) -> ids.put(family, handle.getID()));
        return ids;
    }

    void close() {
        handles.forEach(ColumnFamilyHandle::close);
        rocks.close();
    }

    private static void requireStoreOrEmpty(Path directory) {
        try {
            Files.createDirectories(directory);
            if (!Files.exists(directory.resolve("CURRENT"))) {
                requireOnlyRocksFiles(directory);
                return;
            }
        } catch (IOException failed) {
            throw new BackendException("cannot use the directory " + directory + ": " + failed.getMessage(), failed);
        }
        try (Options options = new Options()) {
            for (byte[] name : RocksDB.listColumnFamilies(options, directory.toString())) {
                String text = new String(name, UTF_8);
                if (!text.equals(new String(DEFAULT_FAMILY, UTF_8))
                        && ColumnFamily.named(text).isEmpty()) {
                    throw new BackendException("the store in " + directory + " has the unknown column family \"" + text
                            + "\": it was written by another application or by a later version of Pharos");
                }
            }
        } catch (RocksDBException failed) {
            throw new BackendException("cannot read the store in " + directory + ": " + failed.getMessage(), failed);
        }
    }

    /** If a process dies while it creates the store, RocksDB leaves some files, but no {@code CURRENT}. */
    private static void requireOnlyRocksFiles(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                if (!name.matches("LOCK|LOG.*|IDENTITY|MANIFEST-\\d+|OPTIONS-\\d+.*|\\d+\\.(log|dbtmp)")) {
                    throw new BackendException(
                            "the directory " + directory + " is not a store: it contains the unexpected file " + name);
                }
            }
        }
    }

    private void checkFormat(Path directory, boolean mayWrite) {
        try {
            byte[] found = rocks.get(handle(ColumnFamily.META), FORMAT_KEY);
            if (found == null) {
                if (mayWrite) {
                    writeFormat(directory);
                }
                return;
            }
            String format = new String(found, UTF_8);
            if (!format.equals(FORMAT_NAME + FORMAT)) {
                throw new BackendException("the store in " + directory + " has the format \"" + format
                        + "\", but this version of Pharos supports only \"" + FORMAT_NAME + FORMAT + "\"");
            }
        } catch (RocksDBException failed) {
            throw new BackendException("cannot read the store in " + directory + ": " + failed.getMessage(), failed);
        }
    }

    /**
     * The format row is written with the first flush. So a store that was never flushed has neither this row nor any
     * other.
     */
    private void writeFormat(Path directory) throws RocksDBException {
        for (ColumnFamilyHandle handle : handles) {
            try (RocksIterator rows = rocks.newIterator(handle)) {
                rows.seekToFirst();
                if (rows.isValid()) {
                    throw new BackendException(
                            "the store in " + directory + " is damaged: it contains data but no format version");
                }
            }
        }
        try (WriteOptions options = new WriteOptions().setDisableWAL(true)) {
            rocks.put(handle(ColumnFamily.META), options, FORMAT_KEY, (FORMAT_NAME + FORMAT).getBytes(UTF_8));
        }
    }

    /** Counts the users of native objects, so that none is freed while it is in use. Thread-safe. */
    static final class ReferenceCounter {
        private static final long CLOSED = Long.MIN_VALUE;
        private static final long POLL_NANOS = 100_000;

        /** The number of users. The highest bit is set when no new users are accepted. */
        private final AtomicLong users = new AtomicLong();

        void acquire() {
            if (users.incrementAndGet() < 0) {
                users.decrementAndGet();
                throw new BackendClosedException();
            }
        }

        void release() {
            users.decrementAndGet();
        }

        boolean isEmpty() {
            return (users.get() & ~CLOSED) == 0;
        }

        /** Rejects new users from now on. Returns false if the counter was already closed. */
        boolean close() {
            return users.getAndUpdate(count -> count | CLOSED) >= 0;
        }

        /** Waits until there are no users. Returns false after the timeout. */
        boolean awaitEmpty(Duration timeout) {
            long deadline = System.nanoTime() + timeout.toNanos();
            while (users.get() != CLOSED) {
                if (System.nanoTime() - deadline > 0) {
                    return false;
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
            return true;
        }
    }
}
