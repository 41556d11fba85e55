package dev.pharos.server.chaos;

import com.google.protobuf.ByteString;
import dev.pharos.server.chaos.CompactionClient.Choice;
import dev.pharos.server.chaos.ConcurrentClients.Scene;
import dev.pharos.testkit.history.OperationHistory;
import dev.pharos.testkit.linearizability.models.MapInput;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Runs servers on one data directory: each works until it is ended, the next one starts on the same data and is
 * checked. Owned by the test's thread.
 */
final class ServerRestartRun implements AutoCloseable {
    private static final int LONG_VALUE = 24 << 10;
    private static final int SHORT_VALUE = 40;

    private final long seed;
    private final SplittableRandom random;
    private final CampaignStatistics statistics;
    private final ServerTermination.Kinds endings;
    private final ServerSettings setting;
    private final int floodBytes;
    private final ClientRecords records;
    private final ServerHistory history = new ServerHistory();
    private final WatchRecordings recordings = new WatchRecordings();
    /** What happened to the servers, for error messages. */
    private final List<String> story = new ArrayList<>();

    private TestServerProcess server;
    private PlainGrpcConnection connection;

    /**
     * Prepares the settings without starting a server.
     *
     * @param seed determines everything except how the threads of clients and server interleave
     */
    ServerRestartRun(ServerSettings plain, long seed, CampaignStatistics statistics, ServerTermination.Kinds endings) {
        this.seed = seed;
        this.records = ClientRecords.of(plain);
        this.random = new SplittableRandom(seed);
        this.statistics = statistics;
        this.floodBytes = random.nextInt(3) == 0 ? LONG_VALUE : SHORT_VALUE;
        this.endings = endings;
        this.setting = log(plain, random)
                .withFlags("--compaction-batch-limit=" + (20 + random.nextInt(200)))
                .withFlags("--compaction-sleep-interval=1ms", "--watch-progress-notify-interval=200ms")
                .withFlags("--snapshot-catchup-entries=" + (random.nextBoolean() ? 20 : 5_000))
                .environment("GOFAIL_HTTP", "127.0.0.1:" + plain.ports().failpoints());
    }

    /** Usually chooses small log segments, which are filled and released within a cycle. */
    private static ServerSettings log(ServerSettings plain, SplittableRandom random) {
        return random.nextInt(4) == 0
                ? plain
                : plain.withFlags("--snapshot-count=" + (50 + random.nextInt(400)))
                        .failpoint("walSegmentBytes", "return(\"" + ((32 << 10) << random.nextInt(4)) + "\")");
    }

    void run(int cycles) {
        statistics.count("data folders");
        restart();
        connection = new PlainGrpcConnection(setting.ports().client());
        for (int cycle = 1; cycle <= cycles; cycle++) {
            cycle(cycle);
            statistics.count("cycles");
        }
    }

    private void cycle(int cycle) {
        recordings.begin(() -> connection, cycle, history.revision(), random);
        ConcurrentClients clients = ConcurrentClients.everything(
                scene(cycle), new Choice(history.revision(), history.deletions()), floodBytes, random.split());
        ServerTermination termination = endings.ofWork(random);
        clients.counter().await(100 + random.nextInt(random.nextInt(4) == 0 ? 4_000 : 800));
        String ended = end(termination, clients.counter());
        clients.stop();
        connection.close();
        restart();
        connection = new PlainGrpcConnection(setting.ports().client());
        recordings.resume(connection);
        List<OperationHistory<MapInput<String, String>, ClientOperationResult>> histories =
                new ArrayList<>(clients.histories());
        histories.addAll(runClientsAfterRestart(cycle));
        examine("seed " + seed + ", cycle " + cycle + ", " + ended, histories);
        recordings.dropSome(random);
    }

    private Scene scene(int cycle) {
        return new Scene(() -> ConnectionSource.to(setting.ports().client()), cycle, records);
    }

    private String end(ServerTermination termination, RequestCounter counter) {
        String ended = termination.name();
        switch (termination.kind()) {
            case KILL -> server.kill9();
            case SIGNAL -> server.terminate();
            case FAILPOINT -> {
                server.switchFailpoint(termination.name(), termination.term());
                ended = awaitEnd(termination.name(), counter);
            }
            case DISK -> {
                DiskFaults.enable(server, termination.name());
                ended = awaitEnd(termination.name(), counter);
                if (ended.equals(termination.name()) && !server.saysWhyItEnds()) {
                    throw new AssertionError("no word about " + termination.name() + ": " + server.describe());
                }
            }
        }
        happened("end by " + ended);
        return ended;
    }

    /** Waits until the server ends. Most failpoints need some more requests to be reached. */
    private String awaitEnd(String name, RequestCounter counter) {
        int enough = counter.done() + 3_000;
        Thread watcher = server.onEnd(counter::end);
        String ended = name;
        if (counter.await(enough)) {
            ended = name + " not reached, kill -9";
            server.kill9();
        }
        server.awaitEnd();
        join(watcher);
        return ended;
    }

    private static void join(Thread watcher) {
        try {
            watcher.join();
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interruption);
        }
    }

    /** Starts the next server, possibly after some that are ended during their start. */
    private void restart() {
        for (Optional<ServerTermination> death = endings.ofStart(random);
                death.isPresent();
                death = endings.ofStart(random)) {
            dieWhileStarting(death.get());
        }
        if (server != null) {
            server.close();
        }
        server = TestServerProcess.start(setting);
    }

    private void happened(String what) {
        statistics.count(what);
        story.add(what);
    }

    private void dieWhileStarting(ServerTermination termination) {
        if (termination.kind() == ServerTermination.Kind.KILL) {
            try (TestServerProcess early = TestServerProcess.launch(setting)) {
                early.says(termination.skippedHits());
                early.kill9();
            }
            happened("start ended by " + termination.name());
            return;
        }
        ServerSettings deadly = setting.failpoint(termination.name(), termination.term());
        try (TestServerProcess early = TestServerProcess.launch(deadly)) {
            boolean survived = early.becomesReady();
            early.kill9();
            happened("start ended by " + termination.name() + (survived ? " not reached, kill -9" : ""));
        }
    }

    private List<OperationHistory<MapInput<String, String>, ClientOperationResult>> runClientsAfterRestart(int cycle) {
        ConcurrentClients after = ConcurrentClients.aftermath(scene(cycle), random.split());
        after.counter().await(80);
        after.stop();
        return after.histories();
    }

    private void examine(
            String when, List<OperationHistory<MapInput<String, String>, ClientOperationResult>> histories) {
        List<String> broken = new ArrayList<>();
        learnHistory();
        broken.addAll(history.takeFlaws());
        HistoryVerification verification = new HistoryVerification(histories);
        broken.addAll(verification.linearizability());
        broken.addAll(verification.revisions(history));
        broken.addAll(new StoreVerification(server.startedNanos(), connection, records, history, random).run());
        long compactRevision = Math.max(0, records.compactionRecords().acknowledged());
        broken.addAll(recordings.prematureEnds(records.leaseRecords(), history));
        broken.addAll(recordings.judge(history, compactRevision, this::learnHistory));
        statistics.count("histories checked");
        statistics.add("operations of unknown outcome", verification.unknown());
        statistics.add("operations checked for linearizability", verification.operations());
        broken.addAll(history.takeFlaws());
        statistics.add("violations", broken.size());
        if (!broken.isEmpty()) {
            List<String> first = broken.subList(0, Math.min(12, broken.size()));
            throw new AssertionError(broken.size() + " promises broken; " + when + "; folder " + setting.folder() + "; "
                    + story + "\n" + String.join("\n", first) + "\n" + server.describe());
        }
    }

    /** Reads the history from the compact revision on; deletes at that revision are still reported. */
    private void learnHistory() {
        long from = Math.max(1, records.compactionRecords().highestPossible());
        long now = connection
                .kv()
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .build())
                .getHeader()
                .getRevision();
        long before = history.revision();
        WatchRecording recording = WatchRecording.record(connection, WatchRecordings.everythingFrom(from));
        history.retold(from, recording.await(now).events());
        recording.close();
        statistics.add("revisions written", history.revision() - before);
    }

    /** Adds the final figures. */
    void finish() {
        statistics.add("watches judged", recordings.judged());
        statistics.add(
                "acknowledged changes checked",
                records.writeRecords().acknowledged().size());
        statistics.add("leases", records.leaseRecords().size());
    }

    @Override
    public void close() {
        recordings.close();
        if (connection != null) {
            connection.close();
        }
        if (server != null) {
            server.close();
        }
    }
}
