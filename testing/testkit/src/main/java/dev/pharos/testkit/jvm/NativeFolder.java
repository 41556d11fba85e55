package dev.pharos.testkit.jvm;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Unpacks RocksDB's native library once for all processes of a test run, as the launcher does. */
public final class NativeFolder {
    private static final String LIBRARY = "librocksdbjni-linux64.so";
    private static final Path FOLDER = unpack();

    private NativeFolder() {}

    public static Path path() {
        return FOLDER;
    }

    private static Path unpack() {
        try (InputStream library = NativeFolder.class.getResourceAsStream("/" + LIBRARY)) {
            Path folder = Files.createTempDirectory("pharos-native");
            folder.toFile().deleteOnExit();
            if (library != null) {
                Path file = folder.resolve(LIBRARY);
                file.toFile().deleteOnExit();
                Files.copy(library, file);
            }
            return folder;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
