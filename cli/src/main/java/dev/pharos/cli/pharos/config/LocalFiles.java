package dev.pharos.cli.pharos.config;

import dev.pharos.formats.internal.config.ConfigFolder;
import dev.pharos.formats.internal.config.ConfigFormat;
import dev.pharos.formats.internal.config.ConfigState;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * A directory that stands for a folder of configuration. Hidden files, such as those of Git, never count.
 *
 * @param isAll whether all other files count, or only those in YAML, JSON and properties
 */
record LocalFiles(Path directory, ConfigFolder folder, boolean isAll) {
    private static final int MAX_DEPTH = 50;

    /** Returns whether a key is one that the directory can have. */
    boolean covers(String key) {
        String name = "/" + key.substring(folder.prefix().length());
        return (isAll || ConfigFormat.of(key).isPresent())
                && !name.contains("/.")
                && !name.contains("//")
                && !name.endsWith("/")
                && !name.matches("(?s).*[\\\\\\p{Cntrl}].*");
    }

    /** Returns the contents by their keys. One that is too large is cut off after a byte too many. */
    SortedMap<String, Bytes> read() throws IOException {
        SortedMap<String, Bytes> files = new TreeMap<>();
        Files.walkFileTree(directory, Set.of(FileVisitOption.FOLLOW_LINKS), MAX_DEPTH, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) {
                return !path.equals(directory) && path.getFileName().toString().startsWith(".")
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) throws IOException {
                StringJoiner key = new StringJoiner("/", folder.prefix(), "");
                (path.equals(directory) ? path.getFileName() : directory.relativize(path))
                        .forEach(part -> key.add(part.toString()));
                if (covers(key.toString()) && !attributes.isOther()) {
                    // A pipeline would print whatever file of its machine a proposal links to.
                    if (!isOwn(path)) {
                        throw new IllegalStateException(path + " is a link that leads out of " + directory
                                + ", or to a hidden file; copy the file instead");
                    }
                    try (InputStream in = Files.newInputStream(path)) {
                        files.put(key.toString(), Bytes.wrapUnsafe(in.readNBytes(ConfigState.MAX_FILE_BYTES + 1)));
                    }
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files;
    }

    /** Kubernetes mounts files as links into a directory whose name begins with two dots. */
    private boolean isOwn(Path file) throws IOException {
        Path real = file.toRealPath();
        Path root = directory.toRealPath();
        return real.startsWith(root) && !root.relativize(real).toString().matches("(?s)(.*[/\\\\])?\\.[^.].*");
    }

    /** Writes the file of a key that it {@link #covers}. */
    void write(String key, Bytes content) throws IOException {
        Path file = directory.resolve(key.substring(folder.prefix().length()));
        Files.createDirectories(file.resolveSibling("."));
        DurableFiles.replace(file, out -> out.write(content.toByteArray()));
    }
}
