package dev.pharos.server.chaos;

import com.google.protobuf.ByteString;
import dev.pharos.server.chaos.CompactionClient.Choice;
import dev.pharos.server.chaos.ConcurrentClients.Scene;
import dev.pharos.testkit.await.Pause;
import dev.pharos.testkit.linearizability.LinearizabilityResult;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Runs one cluster through several rounds: clients work, two faults at a time come and go, and then all data is
 * checked. Owned by the test's thread.
 */
final class ClusterFaultRun implements AutoCloseable {
    private static final long BACK_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int WARM_OPERATIONS = 150;

    private final long seed;
    private final SplittableRandom random;
    private final FaultSchedule schedule;
    private final Path folder;
    private final CampaignStatistics statistics;
    private final ProxiedCluster cluster;
    private final FaultFactory faultFactory;
    private final ClientErrorCounts counts = new ClientErrorCounts();
    private final ClientRecords records = new ClientRecords(
            new WriteRecords(), new LeaseRecords(), new CompactionRecords(), new PeerUrlRecords("nowhere"));
    private final ServerHistory history = new ServerHistory();
    private final WatchRecordings recordings = new WatchRecordings();
    private final List<V2Workload> v2Workloads = new ArrayList<>();
    private final List<String> story = new ArrayList<>();
    private final long startedNanos = System.nanoTime();

    /**
     * Creates the cluster without starting it.
     *
     * @param seed determines the faults, their times and the requests of the clients, but not how threads interleave
     */
    ClusterFaultRun(Path folder, long seed, CampaignStatistics statistics) {
        this.folder = folder;
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.schedule = new FaultSchedule(seed);
        this.statistics = statistics;
        int entries = 20 + random.nextInt(200);
        int segment = (16 << 10) << random.nextInt(6);
        int catchUp = 5 + random.nextInt(60);
        int maxSegments = random.nextInt(3) > 0 ? 1 : 1 + random.nextInt(10);
        this.cluster = new ProxiedCluster(
                folder,
                random.split(),
                plain -> plain.withFakeClock()
                        .withFlags("--snapshot-count=" + entries)
                        .withFlags("--snapshot-catchup-entries=" + catchUp, "--watch-progress-notify-interval=200ms")
                        .withFlags(
                                "--compaction-batch-limit=" + (20 + random.nextInt(200)),
                                "--compaction-sleep-interval=1ms")
                        .failpoint("walSegmentBytes", "return(\"" + segment + "\")")
                        .failpoint("walMostSegments", "return(\"" + maxSegments + "\")"));
        this.faultFactory = new FaultFactory(cluster, counts, this::happened);
    }

    void run(int members, int maxRounds, long untilNanos) {
        statistics.count("clusters of " + members);
        cluster.found(members);
        for (int i = 0; i < maxRounds && (i == 0 || System.nanoTime() < untilNanos); i++) {
            round(schedule.next());
            statistics.count("rounds");
        }
        statistics.add("watches judged", recordings.judged());
        statistics.add(
                "acknowledged changes checked",
                records.writeRecords().acknowledged().size());
        statistics.add("leases", records.leaseRecords().size());
        counts.counts().forEach(statistics::add);
        LoggedErrors.in(folder).forEach(statistics::add);
    }

    private void round(FaultSchedule.Round plan) {
        logStep(plan.toString());
        try {
            recordings.begin(cluster::somewhere, plan.number(), history.revision(), random);
            Scene scene = new Scene(
                    () -> new RandomMemberSource(cluster::ports, random.split(), counts), plan.number(), records);
            ConcurrentClients clients = ConcurrentClients.ofCluster(
                    scene, new Choice(history.revision(), history.deletions()), random.split());
            List<SerializableReader> near = cluster.members().stream()
                    .map(member ->
                            new SerializableReader(member, ConcurrentClients.hotKeys(plan.number()), clients.counter()))
                    .toList();
            near.forEach(clients::join);
            V2Workload v2 = new V2Workload(cluster::ports, plan.number(), clients.counter());
            v2.clients(random).forEach(clients::join);
            clients.counter().await(WARM_OPERATIONS);
            injectFaults(plan);
            awaitService(plan.number());
            clients.counter().await(clients.counter().done() + WARM_OPERATIONS);
            clients.stop();
            examine(plan, clients, near);
            examineV2(plan, v2);
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError(
                    failure.getMessage() + "\nseed " + seed + ", " + plan + "; logs and data in " + folder + "\n"
                            + String.join("\n", story),
                    failure);
        }
        recordings.dropSome(random);
    }

    private void injectFaults(FaultSchedule.Round plan) {
        List<Fault> now = plan.kinds().stream()
                .map(kind -> faultFactory.of(kind, plan.details()))
                .toList();
        for (Fault one : now) {
            one.begin();
            recordings.resumeEnded(cluster::somewhere);
            Pause.millis(plan.gapMillis());
        }
        Pause.millis(plan.lastsMillis());
        recordings.resumeEnded(cluster::somewhere);
        // Membership changes end last, because they need a majority.
        for (int i = now.size() - 1; i >= 0; i--) {
            if (plan.kinds().get(i).isOfMembership()) {
                startStoppedMembers(plan);
            }
            now.get(i).end();
        }
        plan.kinds().forEach(kind -> statistics.count("trouble " + kind));
        startStoppedMembers(plan);
    }

    private void startStoppedMembers(FaultSchedule.Round plan) {
        expectNone(cluster.deathsUnasked(), plan);
        cluster.startStoppedMembers();
    }

    /** Waits until a write and a read succeed through each member. */
    private void awaitService(int round) {
        long begun = System.nanoTime();
        for (ProxiedMember member : cluster.members()) {
            for (int attempt = 0; !serves(member, "back/" + round + "/" + member, attempt); attempt++) {
                if (System.nanoTime() - begun > BACK_NANOS) {
                    throw new AssertionError(member + " does not serve, though nothing is wrong any more; "
                            + counts.counts() + "; " + member.process().describe());
                }
                Pause.millis(20);
            }
        }
        statistics.max("longest way back, in ms", (System.nanoTime() - begun) / 1_000_000);
        recordings.resumeEnded(cluster::somewhere);
    }

    private boolean serves(ProxiedMember member, String key, int attempt) {
        String value = "b" + attempt;
        records.writeRecords().sending(key, value);
        try {
            long revision = member.connection()
                    .kv()
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .setValue(ByteString.copyFromUtf8(value))
                            .build())
                    .getHeader()
                    .getRevision();
            records.writeRecords().acknowledge(key, value, revision);
            return revision(member.connection()) >= revision;
        } catch (StatusRuntimeException rejected) {
            counts.add(rejected.getStatus());
            return false;
        }
    }

    private void happened(String what) {
        logStep("  " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos) + " ms: " + what);
    }

    /** Writes the line to a file beside the logs, for diagnosis. */
    private void logStep(String line) {
        story.add(line);
        try {
            Files.write(folder.resolve("story.txt"), story);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private void examine(FaultSchedule.Round plan, ConcurrentClients clients, List<SerializableReader> near) {
        List<String> broken = new ArrayList<>(cluster.deathsUnasked());
        counts.bugs().forEach((what, times) -> broken.add(times + " times refused: " + what));
        recordings.resumeEnded(cluster::somewhere);
        for (ProxiedMember member : cluster.members()) {
            learnHistory(member.connection());
            history.takeFlaws().forEach(flaw -> broken.add(member + ": " + flaw));
        }
        expectNone(broken, plan);
        HistoryVerification verification = new HistoryVerification(clients.histories()).withoutTheUnwritten(history);
        var linearizabilityResult = verification.linearizabilityResult();
        if (!linearizabilityResult.isLinearizable()
                && !(linearizabilityResult instanceof LinearizabilityResult.Undecided)) {
            broken.add(linearizabilityResult.describe());
        }
        broken.addAll(verification.revisions(history));
        near.forEach(reader -> broken.addAll(reader.judge(history)));
        broken.addAll(
                new StoreVerification(startedNanos, cluster.somewhere(), records, history, random).runOfCluster());
        for (ProxiedMember member : cluster.members()) {
            new StoreVerification(startedNanos, member.connection(), records, history, random)
                    .runOfMember()
                    .forEach(flaw -> broken.add(member + ": " + flaw));
        }
        broken.addAll(new MemberComparison(cluster).disagreements());
        long compactRevision = Math.max(0, records.compactionRecords().acknowledged());
        broken.addAll(recordings.prematureEnds(records.leaseRecords(), history));
        broken.addAll(recordings.judge(history, compactRevision, () -> learnHistory(cluster.somewhere())));
        broken.addAll(history.takeFlaws());
        statistics.count(
                linearizabilityResult instanceof LinearizabilityResult.Undecided
                        ? "histories undecided"
                        : "histories checked");
        statistics.add("operations of unknown outcome", verification.unknown());
        statistics.add("operations checked for linearizability", verification.operations());
        statistics.add(
                "serializable reads",
                near.stream().mapToLong(SerializableReader::reads).sum());
        expectNone(broken, plan);
    }

    private void examineV2(FaultSchedule.Round plan, V2Workload v2) {
        v2Workloads.add(v2);
        statistics.add("acknowledged v2 changes checked", v2.acknowledged());
        expectNone(V2Workload.judge(v2Workloads, cluster.ports()), plan);
    }

    private void expectNone(List<String> broken, FaultSchedule.Round plan) {
        statistics.add("violations", broken.size());
        if (!broken.isEmpty()) {
            throw new AssertionError(broken.size() + " promises broken in " + plan + "\n"
                    + String.join("\n", broken.subList(0, Math.min(12, broken.size()))));
        }
    }

    private static long revision(PlainGrpcConnection connection) {
        return connection
                .kv()
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .build())
                .getHeader()
                .getRevision();
    }

    /** Reads the history since the latest compaction from a member. It must match the history that is known already. */
    private void learnHistory(PlainGrpcConnection connection) {
        long from = Math.max(1, records.compactionRecords().highestPossible());
        long now = revision(connection);
        long before = history.revision();
        WatchRecording recording = WatchRecording.record(connection, WatchRecordings.everythingFrom(from));
        history.retold(from, recording.await(now).events());
        recording.close();
        statistics.add("revisions written", history.revision() - before);
    }

    @Override
    public void close() {
        recordings.close();
        cluster.close();
    }
}
