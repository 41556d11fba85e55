package dev.pharos.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.launch.Launcher.Ended;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testkit.selection.Campaigns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of {@code docs/operate/backup.md} and {@code recovery.md} on a cluster with TLS and users, while
 * lock holders, a watcher and an agent keep running.
 */
@Timeout(600)
@Tag("long")
@Tag("campaign")
class RecoveryRunbookTest {
    /** The long form keeps the default of {@code --lease-wait}, and its lock holders outlast each recovery. */
    private static final int LOCK_TTL_SECONDS = Campaigns.length(8, 40);

    private static final Pattern RECOVERY = Pattern.compile("pharos (cluster )?(restore|recover)\\b");

    @TempDir
    private Path folder;

    private final ResourceStack resources = new ResourceStack();
    private ClusterShell shell;
    private RecoveryJudge judge;
    private Kv kv;
    private final int agentPort = FreePort.next();
    private final int dnsPort = FreePort.nextWithUdp();

    @BeforeEach
    void start() throws Exception {
        shell = resources.push(ClusterShell.in(folder));
        run("bin/pharos cluster start --secure -- --bcrypt-cost=4");
        judge = resources.push(new RecoveryJudge(shell::connect, Duration.ofSeconds(LOCK_TTL_SECONDS)));
        kv = judge.client().kv().withTimeout(Duration.ofSeconds(30));
        run("mkdir services.d && echo 'port: 9001' >services.d/orders.yaml");
        shell.background(
                "agent",
                "bin/pharos agent --advertise-host 127.0.0.1 --data-dir agent/data --listen-addr off"
                        + " --services-dir services.d"
                        + " --http-addr 127.0.0.1:"
                        + agentPort + " --dns-addr 127.0.0.1:" + dnsPort);
        run("curl -sf --retry 60 --retry-connrefused --retry-delay 1 localhost:" + agentPort
                + "/health || { cat agent/log; false; }");
    }

    @AfterEach
    void stop() throws Exception {
        resources.close();
    }

    /** Runs commands, and answers their questions with yes. */
    private String run(String commands) throws IOException, InterruptedException {
        Ended ended = shell.shell("{\n" + commands + "\n} < <(exec yes 2>/dev/null)");
        assertThat(ended.exitCode()).as("%s%n%s", commands, ended).isZero();
        return ended.out();
    }

    private static String runbook(String heading) throws IOException {
        return withLeaseWait(Runbook.blocks(heading).get(0));
    }

    private static String withLeaseWait(String commands) {
        return Campaigns.isRunning()
                ? commands
                : RECOVERY.matcher(commands).replaceAll("$0 --lease-wait " + LOCK_TTL_SECONDS + "s");
    }

    private String value(String key) {
        return kv.get(key).map(pair -> pair.value().toUtf8()).orElse("");
    }

    /** The agent's own instance is registered with a lease that exists, and it answers with a new one. */
    private void checkPrograms() throws Exception {
        judge.check();
        Await.until(() -> kv.get(Get.prefix("discovery/orders/instances/")).count() == 1);
        int port = FreePort.next();
        kv.put("discovery/probe/instances/a", "{\"host\":\"10.0.0.1\",\"ports\":{\"http\":" + port + "}}");
        Await.until(() -> run("dig @127.0.0.1 -p " + dnsPort + " +short probe.service.pharos SRV")
                .contains(" " + port + " "));
    }

    private void awaitBackup() throws Exception {
        String verify = "bin/pharos backup verify --offline --from backups --to "
                + kv.put("marker", "").revision();
        Await.until(() -> shell.shell(verify).exitCode() == 0);
    }

    @Test
    void mistakes_are_undone_and_the_cluster_is_restored_and_recovered() throws Exception {
        kv.put("config/db", "postgres");
        assertThat(run(runbook("Start a backup").replace("&\n", "& mkdir backup; echo $! >backup/pid\n")))
                .contains("This matches the cluster");
        awaitBackup();
        String moment = Instant.now().toString();
        long mistake = kv.delete("config/db").revision();
        run(String.join("", Runbook.blocks("Undo a mistake")).replace("--revision 8", "--revision " + mistake));
        assertThat(value("config/db")).isEqualTo("postgres");
        kv.delete("config/db");
        run(runbook("Reset a prefix to a moment").replace("10m", moment));
        assertThat(value("config/db")).isEqualTo("postgres");

        kv.delete("config/db");
        awaitBackup();
        kv.compact(kv.get(Get.key("marker")).revision() - 1);
        run(runbook("Undo from a backup").replace("10m", moment));
        assertThat(value("config/db")).isEqualTo("postgres");

        kv.put("config/db", "a mistake");
        judge.beforeDisaster();
        run(runbook("Restore a cluster").replace("10m", moment));
        checkPrograms();
        assertThat(value("config/db")).isEqualTo("postgres");

        run("bin/pharos cluster kill m1");
        judge.check();
        kv.put("config/db", "only the lost members have this");
        judge.beforeDisaster();
        run("bin/pharos cluster kill m2 m3; rm -r pharos-cluster/m[23]/data");
        assertThat(run(runbook("Lost quorum"))).contains("Writes that reached only m", "m3 is serving");
        checkPrograms();
        assertThat(value("config/db")).isEqualTo("postgres");
        assertThat(shell.run("recover", "--yes").err()).contains("has a leader");
    }

    @Test
    void the_steps_for_several_machines_and_for_a_lost_site_work() throws Exception {
        kv.put("config/db", "postgres");
        judge.beforeDisaster();
        run("bin/pharos cluster stop; rm -r pharos-cluster/m[23]/data");
        // SurvivorComparisonTest covers the first step, which chooses the member.
        String recover = "bin/"
                + withLeaseWait(Runbook.blocks("Recover on several machines").get(1))
                        .strip()
                        .replace("/var/lib/pharos", "pharos-cluster/m1");
        assertThat(shell.shell(recover.replace("m1/data", "m1")).err()).containsPattern("use --data-dir .*m1/data");
        run(recover + " --dry-run");
        assertThat(run(recover)).contains("--auto-join");
        Files.write(
                shell.cluster().resolve("flags"),
                List.of(
                        "--auto-join",
                        "--initial-cluster-state=existing",
                        "--discovery-user=root",
                        "--discovery-password-file=" + shell.cluster().resolve("security/root-password"),
                        "--discovery-cacert=" + shell.cluster().resolve("security/ca.pem")));
        run("bin/pharos cluster start m1; bin/pharos cluster start");
        Await.until(() -> shell.status().stream().noneMatch(row -> row.role().equals("learner")));
        checkPrograms();

        run(". pharos-cluster/env; bin/pharos backup --once --to backups");
        String members = Files.readAllLines(shell.cluster().resolve("m1/settings"))
                .get(3)
                .replace("cluster=", "");
        run(runbook("Restore on several machines").replace("--to 10m", "").replaceFirst("m1=.*", members));
        kv.put("config/db", "after the backup");
        judge.beforeDisaster();
        run("bin/pharos cluster stop; for m in m1 m2 m3; do rm -r pharos-cluster/$m/data; mv"
                + " restored/$m pharos-cluster/$m/data; done; bin/pharos cluster start");
        checkPrograms();
        assertThat(value("config/db")).isEqualTo("postgres");

        // The new machines get the TLS files and the addresses of the lost ones.
        judge.beforeDisaster();
        run("bin/pharos cluster kill m1 m2 m3; mkdir second-site; cp -r pharos-cluster/security second-site");
        run(runbook("Lose a site"));
        checkPrograms();
        assertThat(value("config/db")).isEqualTo("postgres");
    }
}
