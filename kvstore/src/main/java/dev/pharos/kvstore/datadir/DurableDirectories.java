package dev.pharos.kvstore.datadir;

import dev.pharos.wire.internal.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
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

    /** Creates a directory and its parents, with access for the owner only. */
    public static void createPrivate(Path directory) throws IOException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Copies the files of a directory, without subdirectories, into another one. They are durable afterwards. */
    public static void copyFiles(Path from, Path to) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(from, Files::isRegularFile)) {
            createPrivate(to);
            for (Path file : files) {
                Path copy = Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.REPLACE_EXISTING);
                try (FileChannel channel = FileChannel.open(copy, StandardOpenOption.READ)) {
                    channel.force(true);
                }
            }
            DurableFiles.syncDirectory(to);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
