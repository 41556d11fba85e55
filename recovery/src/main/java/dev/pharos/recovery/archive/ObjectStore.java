package dev.pharos.recovery.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * Files with names such as {@code directory/file}, each of which is written atomically. Thread-safe. {@code toString}
 * returns the location.
 */
interface ObjectStore extends AutoCloseable {
    /** Returns the names in a directory that sort after the given name, in order and without the directory. */
    List<String> list(String directory, String after) throws IOException;

    /**
     * Opens a file.
     *
     * @throws NoSuchFileException if there is none
     */
    InputStream read(String name) throws IOException;

    /** Creates or replaces a file, durably. */
    void write(String name, Path content) throws IOException;

    /** Deletes those of the files that exist. All must be in the same directory. */
    void delete(List<String> names) throws IOException;

    @Override
    void close();
}
