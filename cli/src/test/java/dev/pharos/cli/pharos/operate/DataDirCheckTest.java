package dev.pharos.cli.pharos.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowBatch;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.disk.SmallDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class DataDirCheckTest {
    @TempDir
    private Path folder;

    private final Diagnosis diagnosis = new Diagnosis();

    @Test
    void an_unreadable_row_is_damage_but_a_bug_in_the_check_is_not() throws Exception {
        DataDir dir;
        try (LocalCluster cluster = LocalCluster.start(folder)) {
            dir = DataDir.at(cluster.member(0).dataDir(), Optional.empty());
        }
        DataDirCheck check = new DataDirCheck(dir, diagnosis);
        AtomicLong nanos = new AtomicLong();
        ProgressLine failing = ProgressLine.on(
                text -> {
                    throw new IllegalStateException("a bug");
                },
                () -> nanos.addAndGet(1_000_000_000));
        assertThatThrownBy(() -> check.run(failing)).hasMessage("a bug");

        try (Backend store = Backend.open(dir.store(), BackendOptions.defaults())) {
            RowBatch batch = store.newBatch();
            batch.put(ColumnFamily.ALARM, new byte[] {-1}, new byte[0]);
            store.write(batch);
            store.flush();
        }
        check.run(ProgressLine.disabled());
        assertThat(diagnosis.toText(true)).contains("CRITICAL  The member's files are damaged", "for alarms");
    }

    @Test
    @Tag("long")
    void a_full_disk_is_critical() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(folder.resolve("disk"), 200 << 10)) {
            Files.createDirectory(disk.path().resolve("member"));
            disk.fill();

            new DataDirCheck(DataDir.at(disk.path(), Optional.empty()), diagnosis).run(ProgressLine.disabled());
        }
        assertThat(diagnosis.toText(true)).contains("CRITICAL  The disk has only 0B left");
    }
}
