package dev.pharos.cli.pharos.config;

import dev.pharos.formats.internal.config.ConfigFormat;
import dev.pharos.formats.internal.config.ConfigKeys;
import dev.pharos.formats.internal.config.ConfigState;
import dev.pharos.runtime.text.TerminalText;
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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A directory with one subdirectory for each application, as in {@code orders/application-dev.yml}. A file
 * {@code orders.yml} at the top is short for {@code orders/application.yml}. Hidden files never count.
 *
 * @param isAll whether all other files count, or only those in YAML, JSON and properties
 * @param owner the application, if the directory is one of those subdirectories
 */
record LocalFiles(Path directory, ConfigKeys keys, boolean isAll, Optional<String> owner) {
    private static final int MAX_DEPTH = 50;

    /** Returns whether a key is one that the directory can have. */
    boolean covers(String key) {
        return (isAll || keys.ownerOf(key).isFile(key))
                && isIncluded(key.substring(keys.root().length()));
    }

    private boolean isIncluded(String path) {
        String name = "/" + path;
        return (isAll || ConfigFormat.of(path).isPresent())
                && !name.contains("/.")
                && !name.contains("//")
                && !name.endsWith("/")
                && !name.matches("(?s).*[\\\\\\p{Cntrl}].*");
    }

    /** Returns the key for a path in the directory. */
    private String keyOf(String path) {
        String[] parts = path.split("/", 2);
        if (parts.length == 2) {
            // Spring Cloud Config names the files after the application.
            String file = keys.root() + parts[0] + "/"
                    + parts[1].replaceFirst("^" + Pattern.quote(parts[0]) + "(?=[-.])", ConfigKeys.FILE_NAME);
            String key = keys.ownerOf(file).isFile(file) ? file : keys.root() + path;
            // In the directory of one application, any other document probably belongs to another application.
            if (covers(key)
                    && (owner.isEmpty()
                            || keys.ownerOf(key).isFile(key)
                            || ConfigFormat.of(key).isEmpty())) {
                return key;
            }
        } else if (keys.isFile(keys.prefix() + path)) {
            return keys.prefix() + path;
        } else if (ConfigFormat.of(path).isPresent()) {
            int dot = path.lastIndexOf('.');
            return keys.withApplication(path.substring(0, dot)).prefix() + ConfigKeys.FILE_NAME + path.substring(dot);
        }
        throw new IllegalStateException("no application would read " + TerminalText.line(path)
                + "; name the files APP.yml, APP/application.yml or APP/application-PROFILE.yml");
    }

    /** Returns the contents by their keys. An oversized file is truncated to one byte above the limit. */
    static SortedMap<String, Bytes> read(Map<String, Path> paths) throws IOException {
        SortedMap<String, Bytes> files = new TreeMap<>();
        for (Map.Entry<String, Path> file : paths.entrySet()) {
            try (InputStream in = Files.newInputStream(file.getValue())) {
                files.put(file.getKey(), Bytes.wrapUnsafe(in.readNBytes(ConfigState.MAX_FILE_BYTES + 1)));
            }
        }
        return files;
    }

    /** Returns the files by their keys. */
    SortedMap<String, Path> find() throws IOException {
        SortedMap<String, Path> files = new TreeMap<>();
        Files.walkFileTree(directory, Set.of(FileVisitOption.FOLLOW_LINKS), MAX_DEPTH, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) {
                return !path.equals(directory) && path.getFileName().toString().startsWith(".")
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) throws IOException {
                StringJoiner name = new StringJoiner("/");
                (path.equals(directory) ? path.getFileName() : directory.relativize(path))
                        .forEach(part -> name.add(part.toString()));
                if (isIncluded(name.toString()) && !attributes.isOther()) {
                    // Otherwise a pull request could link to any file of the CI machine and have it printed.
                    if (!isOwn(path)) {
                        throw new IllegalStateException(path + " is a symbolic link that leads out of " + directory
                                + ", or to a hidden file; copy the file instead");
                    }
                    Path other = files.put(keyOf(owner.map(each -> each + "/").orElse("") + name), path);
                    if (other != null) {
                        throw new IllegalStateException(
                                path + " and " + other + " are the same file of an application; remove one of them");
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
    void write(String key, Bytes content, Map<String, Path> existing) throws IOException {
        Path file = existing.getOrDefault(
                key,
                directory.resolve(
                        key.substring((owner.isPresent() ? keys.ownerOf(key).prefix() : keys.root()).length())));
        Files.createDirectories(file.resolveSibling("."));
        DurableFiles.replacePrivate(file, out -> out.write(content.toByteArray()));
    }

    boolean isAtTop(Path file) {
        return directory.relativize(file).getNameCount() == 1;
    }
}
