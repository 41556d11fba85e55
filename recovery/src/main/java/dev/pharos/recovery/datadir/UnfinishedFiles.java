package dev.pharos.recovery.datadir;

import dev.pharos.kvstore.datadir.DurableDirectories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The temporary names under which files and directories are created, before they are renamed. */
final class UnfinishedFiles {
    /** The end of temporary names. Files with such names are deleted, so no other program may use it. */
    private static final String UNFINISHED = ".etcdutl-unfinished";

    private UnfinishedFiles() {}

    /** The temporary name of a file or directory. */
    static Path unfinished(Path target) {
        return target.resolveSibling(target.getFileName() + UNFINISHED);
    }

    /** Whether a directory is missing, or holds nothing but leftovers of an interrupted run. */
    static boolean isUnused(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return true;
        }
        return Files.isDirectory(directory) && names(directory).stream().allMatch(name -> name.endsWith(UNFINISHED));
    }

    /** The names in a directory; empty if it is missing. */
    static List<String> names(Path directory) throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            files.forEach(file -> names.add(String.valueOf(file.getFileName())));
        } catch (NoSuchFileException missing) {
            return List.of();
        }
        return names;
    }

    /** Deletes a file or directory with its content, if it exists. */
    static void delete(Path directory) throws IOException {
        try {
            DurableDirectories.remove(directory);
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }
}
