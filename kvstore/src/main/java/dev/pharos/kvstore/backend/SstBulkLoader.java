package dev.pharos.kvstore.backend;

import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/**
 * Writes a large number of new rows, which must be sorted by key, into SST files and adds them to the column family.
 * The rows are neither kept in memory nor merged. If {@link #ingest} isn't called, the files stay in the directory, so
 * use this only for a store that is deleted if it doesn't become complete. Not thread-safe.
 */
public final class SstBulkLoader implements AutoCloseable {
    private static final long BYTES_PER_FILE = 64 << 20;

    private final Path directory;
    private final RocksDatabase database;
    private final ColumnFamily family;
    private final EnvOptions environment;
    private final Options options;
    private final SstFileWriter writer;
    private final List<String> files = new ArrayList<>();

    /** The size of the current file; 0 if there is none. */
    private long bytes;

    SstBulkLoader(Path directory, RocksDatabase database, RocksOptions rocksOptions, ColumnFamily family) {
        database.counter().acquire();
        this.directory = directory;
        this.database = database;
        this.family = family;
        this.environment = new EnvOptions(rocksOptions.database());
        this.options = new Options(rocksOptions.database(), rocksOptions.family(family));
        this.writer = new SstFileWriter(environment, options);
    }

    /** Adds a row; the key must be greater than the previous one. The value is the concatenation of head and tail. */
    public void put(byte[] key, byte[] head, Bytes tail) {
        byte[] value = RowBatch.concat(head, tail);
        try {
            if (bytes == 0) {
                files.add(directory
                        .resolve(family.storedName() + "-" + files.size() + ".new")
                        .toString());
                writer.open(files.get(files.size() - 1));
            }
            writer.put(key, value);
            bytes += key.length + value.length;
            if (bytes >= BYTES_PER_FILE) {
                endFile();
            }
        } catch (RocksDBException failed) {
            throw failure(failed);
        }
    }

    private void endFile() throws RocksDBException {
        writer.finish();
        bytes = 0;
    }

    /** Adds the rows to the column family. They are on disk when this method returns. */
    public void ingest() {
        try (IngestExternalFileOptions moving = new IngestExternalFileOptions().setMoveFiles(true)) {
            if (bytes > 0) {
                endFile();
            }
            if (!files.isEmpty()) {
                database.rocks().ingestExternalFile(database.handle(family), files, moving);
            }
        } catch (RocksDBException failed) {
            throw failure(failed);
        }
    }

    private BackendException failure(RocksDBException reason) {
        return new BackendException(
                "writing SST files of the column family " + family.storedName() + " in " + directory + " failed: "
                        + reason.getMessage(),
                reason);
    }

    @Override
    public void close() {
        writer.close();
        options.close();
        environment.close();
        database.counter().release();
    }
}
