package dev.pharos.cli.launch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import dev.pharos.cli.launch.Launcher.Ended;
import dev.pharos.testkit.selection.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the page "A production cluster, start to finish" word for word, with a network namespace for each machine. */
@Timeout(900)
@Tag("nightly")
final class ProductionPageTest {
    private static final String UNSHARE = "unshare --map-root-user --net --mount --pid --kill-child --mount-proc ";

    /** What happens to the machines between the commands of the page, by the command that follows. */
    private static final Map<String, String> EVENTS = Map.of(
            "pharos cluster add m4", "until grep -q snapshot machines/10.0.0.9/log; do sleep 0.2; done",
            "pharos cluster replace m2", "ssh 10.0.0.2 'systemctl stop pharos; rm -r /var/lib/pharos'",
            "deploy m3", "mv machines/10.0.0.3/lib/pharos machines/10.0.0.6/lib");

    private static final String CHECKS = """
            served() { openssl s_client -connect 10.0.0.4:2379 </dev/null 2>/dev/null | openssl x509; }
            until served | cmp -s - prod/m4/tls/server.pem; do sleep 0.2; done
            pharos backup verify --from machines/10.0.0.9/lib/pharos-backup \\
                --encryption-key-file prod/backup/encryption.key
            pharos apps list | grep orders
            pharos cluster endpoints
            """;

    @Test
    void the_page_works(@TempDir Path folder) throws Exception {
        String page = OnboardingTest.blocks("operate/production.md", "shell");
        for (Map.Entry<String, String> event : EVENTS.entrySet()) {
            assertThat(page).containsOnlyOnce(event.getKey());
            page = page.replace(event.getKey(), event.getValue() + "\n" + event.getKey());
        }
        Files.writeString(
                folder.resolve("page.sh"),
                Resources.toString(Resources.getResource(getClass(), "machines.sh"), UTF_8) + page + CHECKS);
        try (ClusterShell shell = ClusterShell.in(folder)) {
            Prerequisites.require(shell.shell(UNSHARE + "true").exitCode() == 0, "permission to create namespaces");
            shell.set("PHAROS_CLUSTER_DIR", "");
            shell.set("UNITS", Path.of("../packaging/systemd").toAbsolutePath().toString());

            Ended ended = shell.shell("timeout -s KILL 800 " + UNSHARE + "bash -e page.sh 2>&1 || tail machines/*/log");

            assertThat(ended.out()).endsWith("\nhttps://10.0.0.2:2379,https://10.0.0.6:2379,https://10.0.0.4:2379\n");
        }
    }
}
