package dev.pharos.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import dev.pharos.server.chaos.FaultSchedule.Kind;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.await.Pause;
import dev.pharos.testkit.disk.CrashableDisk;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Lets etcd's robustness validation judge a cluster under faults. The traffic, the model and the reader of the WAL are
 * etcd's, and only the faults are ours. The program is in {@code testing/judge}.
 */
@Tag("nightly")
@Tag("system")
@Timeout(1800)
class EtcdRobustnessTest {
    /** The validation reads the complete WAL of each member, so members are not replaced and receive no snapshots. */
    private static final List<Kind> FAULTS = List.of(
            Kind.KILL_LEADER,
            Kind.KILL_FOLLOWER,
            Kind.STOP_LEADER,
            Kind.PAUSE_LEADER,
            Kind.ISOLATE_LEADER,
            Kind.SWALLOW_LEADER,
            Kind.ONE_WAY_LEADER,
            Kind.SPLIT,
            Kind.UNRELIABLE_NETWORK,
            Kind.CLOCK_JUMP,
            Kind.KILL_ALL,
            Kind.KILL_ALL);

    private static final int FAULT_MILLIS = 3_000;
    private static final int WRITES_BETWEEN_FAULTS = 100;

    private static final long SEED = Campaigns.seed(1);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    /**
     * A failed deletion or lease request can take effect at any later time, so each one can double the search. etcd's
     * traffic contains such requests, and therefore gets a new cluster and history after every three faults.
     */
    static Stream<Arguments> histories() {
        List<Kind> faults = new ArrayList<>(FAULTS);
        Collections.shuffle(faults, new Random(SEED));
        return Stream.concat(
                Lists.partition(faults, 3).stream().map(some -> Arguments.of("etcd", some)),
                Stream.of(Arguments.of("kubernetes", faults)));
    }

    @ParameterizedTest
    @MethodSource("histories")
    void etcds_validation_accepts_the_history(String traffic, List<Kind> faults) throws Exception {
        Path output = directory.resolve("judge.log");
        try (CrashableDisk disk = CrashableDisk.mount(directory.resolve("disk"));
                ProxiedCluster cluster =
                        new ProxiedCluster(disk.path(), new SplittableRandom(SEED), ServerSettings::withFakeClock)) {
            cluster.found(3);
            Process judge = startJudge(traffic, cluster, output);
            try {
                awaitPhase(judge, output, "running");
                injectFaults(faults, cluster, disk);
                nextPhase(judge);
                awaitPhase(judge, output, "drained");
                cluster.members().forEach(ProxiedMember::terminate);
                nextPhase(judge);
                int status = judge.waitFor();
                List<String> lines = Files.readAllLines(output);
                System.out.println(traffic + " traffic: " + lines.get(lines.size() - 1));
                assertThat(status)
                        .as("with -Dpharos.seed=%d; see %s", SEED, output)
                        .isZero();
            } finally {
                judge.destroyForcibly();
            }
        }
    }

    private Process startJudge(String traffic, ProxiedCluster cluster, Path output) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(Prerequisites.program("pharos-judge").toString(), "etcd", traffic, directory.toString()));
        cluster.members().stream()
                .map(ProxiedMember::setting)
                .forEach(member -> command.add("127.0.0.1:" + member.ports().client() + "=" + member.dataDir()));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    private static void awaitPhase(Process judge, Path output, String phase) throws IOException {
        Await.until(phase, () -> !judge.isAlive() || Files.readAllLines(output).contains(phase));
        assertThat(Files.readAllLines(output)).contains(phase);
    }

    private static void nextPhase(Process judge) throws IOException {
        judge.getOutputStream().write('\n');
        judge.getOutputStream().flush();
    }

    private static void injectFaults(List<Kind> faults, ProxiedCluster cluster, CrashableDisk disk) throws IOException {
        FaultFactory factory = new FaultFactory(cluster, new ClientErrorCounts(), System.out::println);
        SplittableRandom random = new SplittableRandom(SEED);
        for (Kind kind : faults) {
            awaitWrites(cluster);
            Fault fault = factory.of(kind, random);
            fault.begin();
            if (kind == Kind.KILL_ALL) {
                disk.losePower();
            } else {
                Pause.millis(FAULT_MILLIS);
            }
            fault.end();
            assertThat(cluster.deathsUnasked()).isEmpty();
            cluster.startStoppedMembers();
        }
        awaitWrites(cluster);
    }

    private static void awaitWrites(ProxiedCluster cluster) {
        long before = cluster.members().stream()
                .mapToLong(EtcdRobustnessTest::revision)
                .max()
                .orElseThrow();
        for (ProxiedMember member : cluster.members()) {
            Await.until(member + " applies writes", () -> revision(member) > before + WRITES_BETWEEN_FAULTS);
        }
    }

    private static long revision(ProxiedMember member) {
        return ProxiedCluster.status(member)
                .map(status -> status.getHeader().getRevision())
                .orElse(0L);
    }
}
