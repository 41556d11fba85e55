package dev.pharos.server.chaos;

import dev.pharos.kvstore.datadir.DurableDirectories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** Deletes directories, for tests that create many. */
public final class Folders {
    private Folders() {}

    public static void delete(Path folder) throws IOException {
        try {
            DurableDirectories.remove(folder);
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }
}
