package dev.pharos.test;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ServerClassLoaderTest {
    private static final FileTime LONG_AGO = FileTime.from(Instant.parse("2020-01-01T00:00:00Z"));

    @TempDir
    private Path cache;

    private Path unpackedJar() throws Exception {
        try (ServerClassLoader loader = ServerClassLoader.create(cache)) {
            return Path.of(loader.getURLs()[0].toURI());
        }
    }

    @Test
    void the_server_is_unpacked_once_and_unused_versions_are_deleted() throws Exception {
        Path jar = Files.setLastModifiedTime(unpackedJar(), LONG_AGO);
        Path unused = Files.setLastModifiedTime(Files.createDirectory(cache.resolve("test-server/old")), LONG_AGO);

        assertThat(unpackedJar()).isEqualTo(jar).startsWith(cache);
        assertThat(Files.getLastModifiedTime(jar)).isEqualTo(LONG_AGO);
        assertThat(unused).doesNotExist();
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void a_cache_that_other_users_can_change_is_not_used(@TempDir Path victim) throws Exception {
        Path versions = Files.createDirectory(cache.resolve("test-server"));
        Files.setPosixFilePermissions(versions, PosixFilePermissions.fromString("rwxrwxrwx"));
        Path secret = Files.createFile(victim.resolve("secret"));
        Files.createSymbolicLink(versions.resolve("old"), Files.setLastModifiedTime(victim, LONG_AGO));

        unpackedJar();

        assertThat(secret).exists();
        assertThat(versions.toFile().list()).containsExactly("old");
    }
}
