package dev.pharos.cli.golden;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.embedded.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code check datascale}. {@code check perf} takes a minute, so only its errors are tested. */
@Timeout(120)
@Tag("long")
final class CheckCommandsTest {
    @TempDir
    private Path folder;

    private LocalCluster cluster;

    @BeforeEach
    void start() throws InterruptedException {
        cluster = LocalCluster.start(folder);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private ProgramResult run(String... words) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("--endpoints=" + cluster.endpoint()));
        all.addAll(List.of(words));
        return EtcdctlProgram.inProcess().run(all, "");
    }

    @Test
    void datascale_reports_memory_and_deletes_its_keys() throws IOException, InterruptedException {
        ProgramResult result = run("check", "datascale", "--auto-compact", "--auto-defrag");

        assertThat(result.err()).isEmpty();
        assertThat(result.status()).isZero();
        assertThat(result.out())
                .matches("Start data scale check for work load \\[10000 key-value pairs, 1024 bytes per key-value,"
                        + " 50 concurrent clients]\\.\n"
                        + "Compacting with revision 10002\n"
                        + "Compacted with revision 10002\n"
                        + "Defragmenting \"" + cluster.endpoint() + "\"\n"
                        + "Defragmented \"" + cluster.endpoint() + "\"\n"
                        + "PASS: Approximate system memory used : -?[0-9]+\\.[0-9]{2} MB\\.\n");
        assertThat(run("get", "", "--prefix", "--count-only", "-w", "fields").out())
                .contains("\"Count\" : 0\n");
    }

    @Test
    void existing_keys_are_not_touched() throws IOException, InterruptedException {
        run("put", "p/x", "1");

        ProgramResult datascale = run("check", "datascale", "--prefix", "p/");
        assertThat(datascale.err())
                .isEqualTo("Error: prefix \"p/\" has keys. Delete with etcdctl del --prefix p/ first\n");
        ProgramResult perf = run("check", "perf", "--prefix", "p/");
        assertThat(perf.err())
                .isEqualTo("Error: prefix \"p/\" has keys. Delete with 'etcdctl del --prefix p/' first\n");
        assertThat(List.of(datascale.status(), perf.status())).containsOnly(3);
        assertThat(run("get", "p/x").out()).isEqualTo("p/x\n1\n");
    }

    @Test
    void an_unknown_load_is_rejected() throws IOException, InterruptedException {
        for (String kind : List.of("perf", "datascale")) {
            ProgramResult result = run("check", kind, "--load", "huge");
            assertThat(result.status()).isEqualTo(4);
            assertThat(result.err()).isEqualTo("Error: unknown load option huge\n");
        }
    }
}
