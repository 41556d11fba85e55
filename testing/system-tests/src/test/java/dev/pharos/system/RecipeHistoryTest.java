package dev.pharos.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.system.Cluster.Member;
import dev.pharos.testkit.await.Pause;
import dev.pharos.testkit.disk.CrashableDisk;
import dev.pharos.testkit.process.FakeClock;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.testkit.tls.TestCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets Porcupine judge locks, fencing tokens and counters while the machines of the members fail. The cluster uses TLS
 * and users, and its quota is so small that it must compact its history by itself every few seconds.
 */
@Tag("nightly")
@Tag("system")
@Timeout(1800)
class RecipeHistoryTest {
    private static final int ROUNDS = 3;
    private static final Duration LONGER_THAN_A_LEASE = Duration.ofSeconds(7);
    private static final String SMALL_STORE = "--quota-backend-bytes=6000000 --auto-compaction-min-retention=2s";

    private enum Fault {
        POWER_FAILURE,
        LEADER_IS_KILLED,
        LEADER_IS_PAUSED,
        CLIENT_IS_PAUSED,
        CLOCKS_JUMP
    }

    private final long seed = Campaigns.seed(1);
    private final Random random = new Random(seed);
    private final ResourceStack resources = new ResourceStack();
    private CrashableDisk disk;
    private Cluster cluster;
    private Contenders contenders;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @AfterEach
    void stop() throws Exception {
        resources.close();
    }

    @Test
    void locks_tokens_and_counters_are_linearizable() throws Exception {
        startCluster();
        Client filler = resources.push(
                Client.builder().environment(cluster.environment()).build());
        String value = "x".repeat(10_000);
        resources.push(
                Probe.start("filler", Duration.ofMillis(50), () -> filler.kv().put("filler", value)));
        contenders = resources.push(new Contenders(directory, cluster.environment(), Duration.ofMillis(20)));
        for (String name : List.of("a", "b", "c")) {
            contenders.start(name);
        }
        List<Fault> faults = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            faults.addAll(List.of(Fault.values()));
        }
        Collections.shuffle(faults, random);
        System.out.println("with -Dpharos.seed=" + seed + " in " + directory + ": " + faults);
        contenders.awaitProgress();
        for (Fault fault : faults) {
            inject(fault);
            cluster.awaitServing();
            contenders.awaitProgress();
        }
        contenders.finishAndJudge();
        assertThat(cluster.leader().metric("etcd_debugging_mvcc_compact_revision"))
                .as("the revision up to which the cluster has compacted by itself")
                .isPositive();
    }

    private void startCluster() throws IOException, InterruptedException {
        disk = resources.push(CrashableDisk.mount(directory.resolve("disk")));
        TestCertificate certificate = TestCertificate.create(directory, "members");
        cluster = resources.push(new Cluster(
                directory,
                new Cluster.Options(
                        Node.CURRENT,
                        disk.path(),
                        SMALL_STORE,
                        Optional.of(certificate),
                        name -> clockOf(name).install())));
        cluster.awaitServing();
        cluster.run("etcdctl user add root:secret");
        cluster.run("etcdctl user add app:secret");
        cluster.run("etcdctl role add app");
        for (String prefix : List.of("locks/", "values/", "counters/", "apps/app/", "filler")) {
            cluster.run("etcdctl role grant-permission app --prefix readwrite " + prefix);
        }
        cluster.run("etcdctl user grant-role app app");
        cluster.run("etcdctl auth enable");
        cluster.logInAs("app:secret");
    }

    private FakeClock clockOf(String member) {
        return new FakeClock(directory.resolve(member + ".clock"));
    }

    private void inject(Fault fault) throws IOException {
        List<Node> members = cluster.members().stream().map(Member::node).toList();
        switch (fault) {
            case POWER_FAILURE -> {
                members.parallelStream().forEach(Node::kill);
                disk.losePower();
                for (Node member : members) {
                    member.restart();
                }
            }
            case LEADER_IS_KILLED -> {
                Node leader = cluster.leader().node();
                leader.kill();
                contenders.awaitProgress();
                leader.restart();
            }
            case LEADER_IS_PAUSED -> cluster.leader().node().pause(LONGER_THAN_A_LEASE);
            case CLIENT_IS_PAUSED -> any(contenders.nodes()).pause(LONGER_THAN_A_LEASE);
            case CLOCKS_JUMP -> {
                members.forEach(member -> clockOf(member.name()).set(any(FakeClock.JUMPS)));
                Pause.millis(LONGER_THAN_A_LEASE.toMillis());
                contenders.awaitProgress();
                members.forEach(member -> clockOf(member.name()).set(FakeClock.CORRECT));
            }
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
