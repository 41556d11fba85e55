package dev.pharos.testkit.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Copies directories, such as the data of a stopped member. */
public final class DirectoryTrees {
    private DirectoryTrees() {}

    /** Copies a directory with everything in it. The target must not exist, but its parent must. */
    public static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }
}
