package dev.pharos.recovery.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * Files with names such as {@code folder/file}, each of which appears as a whole or not at all. Thread-safe. {@code
 * toString} names the place.
 */
interface ObjectStore extends AutoCloseable {
    /** Returns the names in a folder that sort after one, in order and without the folder. */
    List<String> list(String folder, String after) throws IOException;

    /**
     * Opens a file.
     *
     * @throws NoSuchFileException if there is none
     */
    InputStream read(String name) throws IOException;

    /** Creates or replaces a file, durably. */
    void write(String name, Path content) throws IOException;

    /** Deletes those of the files that exist. All are in one folder. */
    void delete(List<String> names) throws IOException;

    @Override
    void close();
}
