package dev.pharos.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.testkit.process.Signals;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.ServerProcesses;
import dev.pharos.wire.error.EtcdError;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three sites import from each other over slow lines, while faults strike. Site a has three members. Whenever a
 * checkpoint is complete, its copy must equal the source at that revision.
 */
@Timeout(900)
@Tag("long")
@Tag("campaign")
final class SiteFaultsTest {
    private static final String PREFIX = "config/";
    private static final int FAULTS = 8;
    private static final int ROUNDS = Campaigns.length(FAULTS, 3 * FAULTS);

    private final long seed = Campaigns.seed(1);
    private final Random random = new Random(seed);
    private final List<Line> lines = new ArrayList<>();
    private final Map<TestSite, ServerProcesses> members = new HashMap<>();

    /** Two agents of the target that import from the source, and the states that the source has had. */
    private record Line(
            TestSite source,
            TestSite target,
            List<FaultInjectingProxy> proxies,
            List<Process> agents,
            List<NavigableMap<Long, Map<String, String>>> histories) {
        void startAgent() throws IOException {
            String urls = proxies.stream().map(FaultInjectingProxy::endpoint).collect(Collectors.joining(","));
            agents.add(target.newAgent()
                    .startProcess(
                            target.endpoints(),
                            "--site=" + target.name,
                            "--import=" + source.name + "=" + urls,
                            "--import-prefix=" + source.name + "=" + PREFIX));
        }
    }

    @Test
    void every_copy_equals_its_source_at_a_known_revision(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws Exception {
        try (TestSite a = startSite(folder, "a", 3);
                TestSite b = startSite(folder, "b", 1);
                TestSite c = startSite(folder, "c", 1)) {
            try {
                connect(a, b, 25);
                connect(b, c, 60);
                connect(c, a, 100);
                for (int round = 0; round < ROUNDS; round++) {
                    strike(lines.get(round % lines.size()), round % FAULTS);
                }
                for (Line line : lines) {
                    checkHistory(line);
                    assertThat(line.agents())
                            .as("the agents, whose logs are in %s", folder)
                            .allMatch(Process::isAlive);
                }
            } catch (AssertionError failure) {
                throw new AssertionError("with -Dpharos.seed=" + seed, failure);
            } finally {
                lines.forEach(line -> {
                    line.agents().forEach(Process::destroyForcibly);
                    line.proxies().forEach(FaultInjectingProxy::close);
                });
            }
        }
    }

    private TestSite startSite(Path folder, String name, int size) {
        ServerProcesses cluster = new ServerProcesses(TestSite.clusterFolder(folder, name), size);
        TestSite site = TestSite.of(folder, name, cluster);
        members.put(site, cluster);
        return site;
    }

    private void connect(TestSite source, TestSite target, int oneWayMillis) throws IOException {
        Line line = new Line(
                source,
                target,
                Stream.of(members.get(source).endpoints())
                        .map(FaultInjectingProxy::forServer)
                        .toList(),
                new ArrayList<>(),
                new ArrayList<>());
        line.proxies().forEach(proxy -> proxy.delay(() -> Duration.ofMillis(oneWayMillis)));
        lines.add(line);
        TestAgent.await(() -> source.put(PREFIX + "fixed", ""));
        startHistory(line);
        write(line);
        line.startAgent();
        line.startAgent();
    }

    private void strike(Line line, int fault) throws Exception {
        TestSite source = line.source();
        write(line);
        switch (fault) {
            case 0 -> line.proxies().forEach(FaultInjectingProxy::dropRequests);
            case 1 -> line.proxies().forEach(FaultInjectingProxy::dropResponses);
            case 2 -> {
                line.agents().remove(0).destroyForcibly().waitFor();
                line.startAgent();
            }
            case 3 -> pauseAgents(line);
            case 4 -> killLeader(line.target(), line);
            case 5 -> killLeader(source, line);
            case 6 -> {
                lines.forEach(this::checkHistory);
                line.proxies().forEach(FaultInjectingProxy::block);
                write(line);
                source.client
                        .kv()
                        .compact(source.client.kv().get(Get.key("any")).revision());
            }
            default -> restore(line);
        }
        write(line);
        for (FaultInjectingProxy proxy : line.proxies()) {
            proxy.heal();
            proxy.delay(() -> Duration.ofMillis(ThreadLocalRandom.current().nextInt(25, 100)));
        }
        write(line);
        line.target().awaitCopy(source, PREFIX);
        line.target().awaitCopy(source, "discovery/");
    }

    /** The link is still copying the last changes, because it lags by the delay of its line. */
    private void killLeader(TestSite site, Line line) throws InterruptedException {
        ServerProcesses cluster = members.get(site);
        int leader = cluster.awaitLeader();
        cluster.kill(leader);
        if (site != line.source() || cluster.endpoints().length > 1) {
            write(line);
        }
        cluster.start(leader);
    }

    /** Each agent in turn wakes up after the other one has taken over, and believes that it is still active. */
    private void pauseAgents(Line line) throws Exception {
        for (Process agent : line.agents()) {
            Signals.send("STOP", agent);
            write(line);
            line.target().awaitCopy(line.source(), PREFIX);
            write(line);
            Signals.send("CONT", agent);
        }
    }

    private void restore(Line line) throws Exception {
        line.source().backUp();
        write(line);
        line.target().awaitCopy(line.source(), PREFIX);
        line.proxies().forEach(FaultInjectingProxy::block);
        line.source().restore();
        startHistory(line);
    }

    /** Changes the source, and notes its state after each revision. */
    private void write(Line line) {
        TestSite source = line.source();
        TestAgent.await(() -> source.export("orders"));
        for (int i = 0; i < 20; i++) {
            String name = Integer.toString(random.nextInt(10));
            Operation[] changes = random.nextInt(3) == 0
                    ? new Operation[] {Delete.prefix(PREFIX + name), Delete.key("discovery/orders/instances/" + name)}
                    : Stream.concat(
                                    IntStream.range(0, 1 + random.nextInt(120))
                                            .mapToObj(key -> Put.of(
                                                    PREFIX + name + random.nextInt(3) + "/" + key,
                                                    "" + random.nextInt())),
                                    Stream.of(Put.of(
                                            "discovery/orders/instances/" + name,
                                            TestSite.instance("h" + random.nextInt()))))
                            .toArray(Operation[]::new);
            note(line, source.client.kv().commit(Txn.of(changes)).revision());
        }
    }

    private static void startHistory(Line line) {
        line.histories().add(0, new TreeMap<>());
        TestAgent.await(
                () -> note(line, line.source().client.kv().get(Get.key("any")).revision()));
    }

    private static void note(Line line, long revision) {
        line.histories().get(0).put(revision, TestSite.read(line.source().client, PREFIX, revision));
    }

    /** Checks all checkpoints that the target still has in its history. */
    private void checkHistory(Line line) {
        SiteKeys keys = new SiteKeys(line.source().name);
        Client target = line.target().client;
        long revision = 0;
        try {
            while (true) {
                Optional<KeyValue> checkpoint = target.kv()
                        .get(Get.key(keys.checkpointPrefix() + PREFIX).atRevision(revision))
                        .first();
                if (checkpoint.isEmpty()) {
                    return;
                }
                long ofSource = JsonParser.parseString(checkpoint.get().value().toUtf8())
                        .getAsJsonObject()
                        .get("revision")
                        .getAsLong();
                if (ofSource > 0) {
                    // Revisions that weren't noted changed other keys, and have the state of the one before.
                    List<Map<String, String>> states = line.histories().stream()
                            .flatMap(history -> Stream.ofNullable(history.floorEntry(ofSource)))
                            .map(Map.Entry::getValue)
                            .toList();
                    Map<String, String> copy = TestSite.read(
                            target, keys.copyPrefix() + PREFIX, checkpoint.get().modRevision());
                    assertThat(states.contains(copy))
                            .as("%s at revision %d", keys, ofSource)
                            .isTrue();
                }
                revision = checkpoint.get().modRevision() - 1;
            }
        } catch (CallFailedException failure) {
            assertThat(failure.error()).contains(EtcdError.COMPACTED);
        }
    }
}
