package dev.pharos.kvstore.datadir;

import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Creates, copies, moves and deletes directories crash-safely. */
public final class DurableDirectories {
    private DurableDirectories() {}

    /** Renames a directory. The change is durable when this method returns. */
    static void move(Path from, Path to) {
        try {
            DurableFiles.rename(from, to);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Deletes a directory with its content, if it exists. */
    public static void remove(Path directory) {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> tree = Files.walk(directory)) {
            List<Path> deepestFirst = tree.sorted(Comparator.reverseOrder()).toList();
            for (Path path : deepestFirst) {
                Files.delete(path);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Copies the files of a directory, without subdirectories, into another one. They are durable afterwards. */
    public static void copyFiles(Path from, Path to) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(from, Files::isRegularFile)) {
            PlatformFiles.createPrivateDirectories(to);
            for (Path file : files) {
                Path copy = Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.REPLACE_EXISTING);
                PlatformFiles.syncFile(copy);
            }
            PlatformFiles.syncDirectory(to);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
