package dev.pharos.haproxy.registry;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The files with the last known state of the registry, for a start while it is unreachable or has lost data.
 *
 * @param directory an existing directory
 */
public record RegistryCacheFiles(Path directory) {
    private static final String SERVICES = "all.services";
    private static final String PRESERVED = "preserved.json";
    private static final String HOSTS = "hosts.json";
    private static final String KEYS = ".keys";

    Path services() {
        return directory.resolve(SERVICES);
    }

    Path preserved() {
        return directory.resolve(PRESERVED);
    }

    Path hosts() {
        return directory.resolve(HOSTS);
    }

    Path keys(String prefix) {
        return directory.resolve(UUID.nameUUIDFromBytes(prefix.getBytes(StandardCharsets.UTF_8)) + KEYS);
    }

    /** Copies the files to another directory, for a read-only command. Unreadable files are skipped. */
    public RegistryCacheFiles duplicate(Path other) throws IOException {
        if (Files.isReadable(directory)) {
            for (Path file : complete()) {
                Files.copy(file, other.resolve(file.getFileName()));
            }
        }
        return new RegistryCacheFiles(other);
    }

    /** Returns the complete files, without those that are being written. */
    private List<Path> complete() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isReadable)
                    .filter(file -> Stream.of(SERVICES, PRESERVED, HOSTS, KEYS)
                            .anyMatch(end -> file.toString().endsWith(end)))
                    .toList();
        }
    }
}
