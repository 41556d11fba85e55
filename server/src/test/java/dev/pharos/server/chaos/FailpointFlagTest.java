package dev.pharos.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("long")
class FailpointFlagTest {
    @Test
    void failpoints_need_a_flag_and_the_log_warns_of_them(@TempDir Path folder) {
        ServerSettings settings = ServerSettings.in(folder).environment("PHAROS_FAILPOINTS", "beforeCommit=panic");
        try (TestServerProcess server = TestServerProcess.start(settings)) {
            assertThat(server.tail()).anyMatch(line -> line.contains("ignoring failpoint environment variables"));
        }
        try (TestServerProcess server = TestServerProcess.launch(settings.withFlags("--enable-failpoints"))) {
            assertThat(server.awaitEnd()).isEqualTo(2);
            assertThat(server.tail()).anyMatch(line -> line.contains("--enable-failpoints is set"));
        }
    }
}
