package dev.pharos.server;

import static dev.pharos.kvstore.validation.TestRequests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.embedded.LocalCluster;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.Event;
import jdk.jfr.Name;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a real member syncs its log. Killing a process can't show that, because the kernel keeps what was
 * written, and the simulation has a disk of its own. The JDK's flight recorder sees the real calls.
 */
@Timeout(120)
class LogSyncTest {
    private static final String SYNC = "jdk.FileForce";
    private static final String WRITE = "pharos.test.Write";
    private static final int WRITES = 20;

    /** Lasts from sending a write until its acknowledgement. */
    @Name(WRITE)
    private static final class WriteEvent extends Event {}

    @Test
    void the_log_is_synced_before_each_write_is_acknowledged(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        Path dump = directory.resolve("events.jfr");
        try (LocalCluster cluster = LocalCluster.start(data);
                LocalClusterClient client = new LocalClusterClient(cluster);
                Recording recording = new Recording()) {
            recording.enable(SYNC).withoutThreshold();
            recording.start();
            for (int i = 0; i < WRITES; i++) {
                WriteEvent write = new WriteEvent();
                write.begin();
                client.kv().put(put("key", "value " + i));
                write.commit();
            }
            recording.dump(dump);
        }

        List<RecordedEvent> syncs = events(dump, SYNC).stream()
                .filter(sync -> sync.getString("path").contains("/member/wal"))
                .toList();
        assertThat(events(dump, WRITE))
                .hasSize(WRITES)
                .allMatch(
                        write -> syncs.stream().anyMatch(sync -> isWithin(sync, write)), "contains a sync of the log");
    }

    private static List<RecordedEvent> events(Path dump, String type) throws Exception {
        return RecordingFile.readAllEvents(dump).stream()
                .filter(event -> event.getEventType().getName().equals(type))
                .toList();
    }

    private static boolean isWithin(RecordedEvent inner, RecordedEvent outer) {
        return !inner.getStartTime().isBefore(outer.getStartTime())
                && !inner.getEndTime().isAfter(outer.getEndTime());
    }
}
