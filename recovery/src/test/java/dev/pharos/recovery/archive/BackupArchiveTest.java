package dev.pharos.recovery.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackupArchiveTest {
    private static final Instant NOW = Instant.parse("2026-12-25T12:00:00Z");

    @TempDir
    private Path folder;

    @ParameterizedTest(name = "{2}")
    @CsvSource({
        "-9 -8 -6 0, -8 -6 0, the last snapshot before the retention stays",
        "-30 -29, -30 -29, a backup that has stopped keeps its days",
        "-6 -5 400, -6 -5 400, a member whose clock is ahead deletes nothing",
        "400 -9 -8 0, -8 0, nor does it keep everything"
    })
    void the_retention_is_seven_days(String days, String kept, String rule) throws IOException {
        Path content = Files.writeString(folder.resolve("content"), "");
        try (WorkDirectory work = WorkDirectory.create(Map.of());
                BackupArchive archive =
                        BackupArchive.open(folder.resolve("backup").toString(), Optional.empty(), Map.of(), work)) {
            long revision = 0;
            for (String day : days.split(" ", -1)) {
                archive.writeSnapshot(
                        BackupFile.snapshot(
                                BackupFile.newSeries(NOW, 1, "0000000a"),
                                ++revision,
                                NOW.plus(Duration.ofDays(Long.parseLong(day)))),
                        content);
            }
            archive.deleteOlderThan(Duration.ofDays(7), NOW);
            assertThat(archive.snapshots())
                    .map(file ->
                            Long.toString(Duration.between(NOW, file.time()).toDays()))
                    .containsExactly(kept.split(" "));
        }
    }
}
