package dev.pharos.haproxy.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.testkit.disk.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class AtomicFileWriterTest {
    @TempDir
    private Path folder;

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses POSIX permissions or links")
    void a_file_keeps_its_mode_and_a_link_stays_a_link() throws IOException {
        Path real = Files.writeString(folder.resolve("real"), "old");
        Files.setPosixFilePermissions(real, PosixFilePermissions.fromString("rw-r-----"));
        Path link = Files.createSymbolicLink(folder.resolve("link"), real);
        AtomicFileWriter.put(List.of(new TextFile(link, "new")));
        assertThat(real).hasContent("new");
        assertThat(link).isSymbolicLink();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(real)))
                .isEqualTo("rw-r-----");
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("real", "link");
    }

    @Test
    void if_one_file_cannot_be_written_the_others_stay_unchanged() throws IOException {
        Path first = Files.writeString(folder.resolve("first"), "old");
        Path second = Files.writeString(folder.resolve("second"), "old");
        Path impossible = Files.createDirectory(folder.resolve("third"));
        assertThatThrownBy(() -> AtomicFileWriter.put(List.of(
                        new TextFile(first, "new"), new TextFile(impossible, "new"), new TextFile(second, "new"))))
                .isInstanceOf(IOException.class);
        assertThat(first).hasContent("old");
        assertThat(second).hasContent("old");
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("first", "second", "third");
    }

    @Test
    @Tag("long")
    void a_full_disk_leaves_the_old_file() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(folder.resolve("small"), 64 << 10)) {
            Path file = Files.writeString(disk.path().resolve("haproxy.cfg"), "old");
            Path filling = disk.fill();
            List<TextFile> next = List.of(new TextFile(file, "new".repeat(10_000)));
            assertThatThrownBy(() -> AtomicFileWriter.put(next)).isInstanceOf(IOException.class);
            assertThat(file).hasContent("old");
            Files.delete(filling);
            AtomicFileWriter.put(next);
            assertThat(file).hasSize(30_000);
        }
    }
}
