package dev.pharos.wire.internal;

import dev.pharos.wire.internal.platform.PlatformFiles;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;

/** Changes files so that a crash leaves the old state or the new one. A change is on disk when its method returns. */
public final class DurableFiles {
    private DurableFiles() {}

    /** Writes the content of a file. */
    @FunctionalInterface
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    public static void replace(Path file, String text) throws IOException {
        replace(file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * Creates or replaces a file by renaming a hidden temporary file. Concurrent writers are not supported.
     *
     * @param attributes of the new file, such as its permissions
     */
    public static void replace(Path file, Content content, FileAttribute<?>... attributes) throws IOException {
        Path temporary = file.resolveSibling("." + file.getFileName() + ".new");
        Files.deleteIfExists(temporary);
        try (FileChannel channel = FileChannel.open(
                temporary, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), attributes)) {
            write(content, channel);
        }
        rename(temporary, file);
    }

    /** Renames a file or directory, whose content must already be on disk. An existing file is replaced. */
    public static void rename(Path from, Path to) throws IOException {
        PlatformFiles.rename(from, to);
        PlatformFiles.syncDirectory(to.resolveSibling("."));
    }

    /**
     * Replaces a file that contains secrets or cached values, so that only its owner can read it. Several processes may
     * replace the same file concurrently.
     */
    public static void replacePrivate(Path file, Content content) throws IOException {
        // On POSIX systems, a temporary file is created with the mode 0600.
        Path temporary = Files.createTempFile(
                file.toAbsolutePath().resolveSibling("."),
                "." + file.getFileName(),
                ".new",
                PlatformFiles.privateFile());
        try {
            try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                write(content, channel);
            }
            rename(temporary, file);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private static void write(Content content, FileChannel channel) throws IOException {
        OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel));
        content.writeTo(out);
        out.flush();
        channel.force(true);
    }
}
