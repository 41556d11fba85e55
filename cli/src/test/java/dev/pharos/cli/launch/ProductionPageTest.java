package dev.pharos.cli.launch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import dev.pharos.cli.launch.Launcher.Ended;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.selection.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the page "A production cluster, start to finish" word for word, with a network namespace for each machine. Two
 * applications are busy while all members get new addresses.
 */
@Timeout(900)
@Tag("nightly")
final class ProductionPageTest {
    private static final String UNSHARE = "unshare --map-root-user --net --mount --pid --kill-child --mount-proc ";

    private static final String FUNCTIONS = """
            export PHAROS_CACHE_DIR=$PWD/cache
            await() { until "$@" >awaited 2>&1; do ! grep -s FAILED *.log || exit 1; sleep 0.2; done; }
            # start INSTANCE APPLICATION CALLEE. The instance stops when the file INSTANCE.stop exists.
            start() {
                (await test -e $1.stop | PHAROS_CREDENTIALS=$2.credentials application $2 $3 || echo FAILED
                    echo stopped) >$1.log 2>&1 &
            }
            stop() { touch $1.stop; await grep -qx stopped $1.log; }
            """;

    /** What happens to the machines between the commands of the page, by the command that follows. */
    private static final Map<String, String> EVENTS = Map.of(
            "pharos doctor --production",
            // The members learn of a new backup one after the other, and any of them may answer the doctor.
            "for m in 1 2 3; do await pharos doctor --production --quick --endpoints https://10.0.0.$m:2379; done",
            "pharos cluster add m4",
            """
                    pharos apps add shop --calls orders --out shop.credentials
                    pharos apps add orders --calls shop
                    start orders orders shop; start shop shop orders
                    await grep -qx holding orders.log; await grep -qx holding shop.log""",
            "pharos apps rotate orders --retire",
            "await grep -qs 'Authenticate.*orders@2' machines/*/lib/pharos/audit.log",
            "pharos cluster replace m2",
            "ssh 10.0.0.2 'systemctl stop pharos; rm -r /var/lib/pharos'",
            "deploy m3",
            "mv machines/10.0.0.3/lib/pharos machines/10.0.0.6/lib");

    private static final String CHECKS = """
            served() { openssl s_client -connect 10.0.0.4:2379 </dev/null 2>/dev/null | openssl x509; }
            until served | cmp -s - prod/m4/tls/server.pem; do sleep 0.2; done
            pharos cluster add m5=10.0.0.5; deploy m5 10.0.0.5; pharos cluster status --wait 10m
            pharos cluster remove m2 --yes; ssh 10.0.0.2 systemctl stop pharos

            # None of the endpoints in the files of shop and of the backup exists any longer.
            start shop2 shop orders; await grep -qx calling shop2.log
            stop shop; await grep -qx holding shop2.log
            ssh 10.0.0.9 systemctl restart pharos-backup
            changes() { ls machines/10.0.0.9/lib/pharos-backup/changes/* | wc -l; }
            before=$(changes); until [ $(changes) -gt $before ]; do sleep 0.2; done
            cat *.log >applications
            await pharos doctor --production
            pharos backup verify --from machines/10.0.0.9/lib/pharos-backup \\
                --encryption-key-file prod/backup/encryption.key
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
                Resources.toString(Resources.getResource(getClass(), "machines.sh"), UTF_8) + "application() { '"
                        + String.join("' '", TestJvm.command(BusyApplication.class.getName())) + "' \"$@\"; }\n"
                        + FUNCTIONS + page
                        + CHECKS);
        try (ClusterShell shell = ClusterShell.in(folder)) {
            Prerequisites.require(shell.shell(UNSHARE + "true").exitCode() == 0, "permission to create namespaces");
            shell.set("PHAROS_CLUSTER_DIR", "");
            shell.set("UNITS", Path.of("../packaging/systemd").toAbsolutePath().toString());

            Ended ended = shell.shell(
                    "timeout -s KILL 500 " + UNSHARE + "bash -e page.sh 2>&1 || tail awaited *.log machines/*/log");

            assertThat(ended.out()).endsWith("\nhttps://10.0.0.6:2379,https://10.0.0.4:2379,https://10.0.0.5:2379\n");
            assertThat(folder.resolve("applications")).content().doesNotContain("FAILED", "WARNING");
            assertThat(folder.resolve("machines/10.0.0.9/lib/pharos-backup/changes")
                            .toFile()
                            .list())
                    .as("a gap would have begun another series")
                    .hasSize(1);
        }
    }
}
