package dev.pharos.recovery.archive;

import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.wire.internal.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Keeps the files of a backup in a directory, readable for their owner only. */
record FolderStore(Path root) implements ObjectStore {
    @Override
    public List<String> list(String folder, String after) throws IOException {
        try (Stream<Path> files = Files.list(root.resolve(folder))) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.compareTo(after) > 0)
                    .sorted()
                    .toList();
        } catch (NoSuchFileException none) {
            return List.of();
        }
    }

    @Override
    public InputStream read(String name) throws IOException {
        return Files.newInputStream(root.resolve(name));
    }

    @Override
    public void write(String name, Path content) throws IOException {
        Path file = root.resolve(name).toAbsolutePath();
        create(Objects.requireNonNull(file.getParent()));
        DurableFiles.replace(
                file,
                out -> Files.copy(content, out),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    private static void create(Path folder) throws IOException {
        Path parent = folder.getParent();
        if (parent != null && !Files.isDirectory(folder)) {
            create(parent);
            DurableDirectories.createPrivate(folder);
            DurableFiles.syncFolder(parent);
        }
    }

    @Override
    public void delete(List<String> names) throws IOException {
        for (String name : names) {
            Files.deleteIfExists(root.resolve(name));
        }
        try {
            if (!names.isEmpty()) {
                Files.deleteIfExists(
                        Objects.requireNonNull(root.resolve(names.get(0)).getParent()));
            }
        } catch (DirectoryNotEmptyException inUse) {
            // Only the folder of a series that is over goes.
        }
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return root.toString();
    }
}
