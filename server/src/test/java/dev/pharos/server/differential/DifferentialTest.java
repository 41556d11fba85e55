package dev.pharos.server.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.assertj.core.api.Assertions.within;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.differential.Step.Rpc;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseStatus;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the same random requests to this server and to a real etcd, and compares the responses.
 *
 * <p>System properties: {@code pharos.differential.seeds} as {@code FIRST-LAST}, {@code pharos.differential.steps}, and
 * {@code pharos.etcd} for another etcd than Debian's. The message of a failure contains the seed; a run with only this
 * seed repeats the same requests.
 */
@Tag("long")
@Tag("etcd")
@Tag("campaign")
final class DifferentialTest {
    private static final int TIMEOUT_MILLIS = 15_000;
    private static final int QUIET_MILLIS = 3;
    private static final int CATCH_UP_MILLIS = 150;
    private static final int SHOWN_STEPS = 12;
    private static final ByteString ALL = ByteString.copyFrom(new byte[] {0});
    private static final int STEPS = 500;
    private static final int SEEDS = Campaigns.length(2, 10);

    private final List<Step> done = new ArrayList<>();
    private LearnedState state;

    @Test
    void the_answers_are_those_of_a_real_etcd(@TempDir(factory = MemoryFolder.class) Path folder)
            throws IOException, InterruptedException {
        EtcdProcess.requireInstalled();
        long seed = Campaigns.seed(1);
        long end = seed + SEEDS;
        int crashes = 0;
        while (seed < end) {
            seed = runWhileEtcdLives(Files.createDirectory(folder.resolve("from-" + seed)), seed, end);
            if (seed < end) {
                assertThat(++crashes).as("crashes of etcd").isLessThanOrEqualTo(SEEDS / 2);
                seed++;
            }
        }
    }

    /**
     * Returns the seed during which etcd panicked, or the end. etcd 3.4 misses some invalid operations in nested
     * transactions, and then panics while it applies them.
     */
    private long runWhileEtcdLives(Path directory, long first, long end) throws IOException, InterruptedException {
        state = new LearnedState();
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                LocalCluster cluster = LocalCluster.start(directory.resolve("pharos"));
                Server real = new Server(etcd.endpoint(), Generator.WATCH_STREAMS);
                Server ours = new Server(cluster.endpoint(), Generator.WATCH_STREAMS)) {
            Both both = new Both(ours, real, EtcdProcess.version());
            for (long seed = first; seed < end; seed++) {
                try {
                    run(seed, both);
                } catch (AssertionError difference) {
                    if (!etcd.logText().contains("\npanic: ")) {
                        throw difference;
                    }
                    System.out.println("etcd panicked with seed " + seed + recently());
                    return seed;
                }
            }
            return end;
        }
    }

    private void run(long seed, Both both) throws InterruptedException {
        done.clear();
        Generator generator = new Generator(seed, state, both.version);
        for (int i = 0; i < STEPS || generator.isUnderWay(); i++) {
            Step step = generator.next();
            done.add(step);
            both.compare(step, "seed " + seed + ", step " + i);
        }
        both.settle("seed " + seed + ", at its end");
        both.clean("after seed " + seed);
    }

    private String recently() {
        StringBuilder text = new StringBuilder("\nafter these steps:");
        for (Step step : done.subList(Math.max(0, done.size() - SHOWN_STEPS), done.size())) {
            text.append("\n  ").append(step);
        }
        return text.append('\n').toString();
    }

    /** The two servers. */
    private final class Both {
        private final Server ours;
        private final Server real;
        private final String version;
        private final ResponseNormalizer normalizer;
        private long slowestCallSeconds;
        private int marks;
        private long lastWatch = System.nanoTime();

        Both(Server ours, Server real, String version) {
            this.ours = ours;
            this.real = real;
            this.version = version;
            this.normalizer = new ResponseNormalizer(version, state);
        }

        void compare(Step step, String when) throws InterruptedException {
            if (step instanceof Step.Watch watch) {
                compare(watch, when);
            } else if (step instanceof Step.Call call) {
                compare(call, when);
            }
        }

        private Reply compare(Step.Call call, String when) throws InterruptedException {
            if (call.rpc() == Rpc.COMPACT) {
                // How much of the history watches can still read depends on their progress.
                awaitCatchUp();
                settle(when);
            }
            long start = System.nanoTime();
            CompletableFuture<Reply> ourReply = ours.start(call);
            CompletableFuture<Reply> realReply = real.start(call);
            Reply expected = normalizer.of(call, realReply.join());
            Reply actual = normalizer.of(call, ourReply.join());
            if (!actual.equals(expected)) {
                fail(
                        "%s: etcd %s answers otherwise%s%netcd:   %s%npharos: %s",
                        when, version, recently(), expected, actual);
            }
            slowestCallSeconds =
                    Math.max(slowestCallSeconds, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start) + 1);
            // Each server has started the lease during one call, read it during this one, and rounded the result.
            assertThat(remainingTtl(ourReply.join()))
                    .as("%s: the remaining TTL", when)
                    .isCloseTo(remainingTtl(realReply.join()), within(2 * slowestCallSeconds + 1));
            learn(call, actual);
            return actual;
        }

        private static long remainingTtl(Reply reply) {
            return reply instanceof Reply.Answer answer && answer.message() instanceof LeaseTimeToLiveResponse lease
                    ? lease.getTTL()
                    : 0;
        }

        private void learn(Step.Call call, Reply reply) {
            if (reply instanceof Reply.Answer answer) {
                Message message = answer.message();
                var field = message.getDescriptorForType().findFieldByName("header");
                state.sawRevision(((ResponseHeader) message.getField(field)).getRevision());
                if (call.request() instanceof CompactionRequest compaction) {
                    state.compacted(compaction.getRevision());
                }
            }
        }

        /** Waits until a new watch is created, so that it starts at the same place in the history on both servers. */
        private void compare(Step.Watch step, String when) throws InterruptedException {
            WatchLog ourLog = ours.watch(step.stream());
            WatchLog realLog = real.watch(step.stream());
            WatchRequest request = step.request();
            if (request.hasCancelRequest()) {
                // An event, or the end of the watch by a compaction, may arrive before the cancellation or not at all.
                settle(when);
            }
            if (realLog.endedByCompaction(
                    request.hasCancelRequest()
                            ? request.getCancelRequest().getWatchId()
                            : request.getCreateRequest().getWatchId())) {
                return;
            }
            var before = realLog.lines();
            int wanted = created(realLog) + 1;
            realLog.send(request);
            ourLog.send(request);
            if (request.hasCreateRequest()) {
                boolean created = realLog.await(log -> created(log) >= wanted, TIMEOUT_MILLIS);
                assertThat(created).as("etcd answers a creation").isTrue();
                ourLog.await(log -> created(log) >= wanted, TIMEOUT_MILLIS);
                lastWatch = request.getCreateRequest().getStartRevision() == 0 ? lastWatch : System.nanoTime();
            } else if (before.containsKey(request.getCancelRequest().getWatchId())) {
                realLog.await(log -> !log.lines().equals(before), 50);
            }
        }

        private int created(WatchLog log) {
            return (int) log.lines().values().stream()
                    .flatMap(List::stream)
                    .filter(line -> line.startsWith("created"))
                    .count();
        }

        /** Waits for etcd, which serves watches of past revisions only periodically. */
        private void awaitCatchUp() throws InterruptedException {
            long left = lastWatch + CATCH_UP_MILLIS * 1_000_000L - System.nanoTime();
            if (left > 0) {
                real.watch(0).await(log -> false, left / 1_000_000 + 1);
            }
        }

        /**
         * Compares the responses on all streams. A marker event on each stream shows that all earlier events have
         * arrived.
         */
        void settle(String when) throws InterruptedException {
            // Each marker is a new key: its event has no previous pair, which a compaction could remove meanwhile.
            marks++;
            ByteString mark = ByteString.copyFromUtf8(WatchLog.MARK + marks);
            call(Rpc.PUT, PutRequest.newBuilder().setKey(mark).build(), when);
            for (int stream = 0; stream < Generator.WATCH_STREAMS; stream++) {
                for (Server server : List.of(real, ours)) {
                    assertThat(server.watch(stream).await(log -> log.marks() == marks, TIMEOUT_MILLIS))
                            .as("%s: watch stream %d is alive%s", when, stream, recently())
                            .isTrue();
                }
                assertThat(settled(ours.watch(stream), real.watch(stream)))
                        .as("%s: watch stream %d beside etcd %s%s", when, stream, version, recently())
                        .isEqualTo(real.watch(stream).lines());
            }
        }

        /** Returns the log of this server when it equals the other one, or after the timeout. */
        private Map<Long, List<String>> settled(WatchLog ourLog, WatchLog realLog) throws InterruptedException {
            long deadline = System.nanoTime() + TIMEOUT_MILLIS * 1_000_000L;
            Map<Long, List<String>> actual = ourLog.lines();
            while (!actual.equals(realLog.lines()) && System.nanoTime() < deadline) {
                Map<Long, List<String>> before = actual;
                ourLog.await(log -> !log.lines().equals(before), QUIET_MILLIS);
                actual = ourLog.lines();
            }
            return actual;
        }

        /** Deletes all data. The revisions continue. */
        void clean(String when) throws InterruptedException {
            call(
                    Rpc.DELETE,
                    DeleteRangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build(),
                    when);
            Reply leases = call(Rpc.LEASES, LeaseLeasesRequest.getDefaultInstance(), when);
            LeaseLeasesResponse held = (LeaseLeasesResponse) ((Reply.Answer) leases).message();
            for (LeaseStatus lease : held.getLeasesList()) {
                call(
                        Rpc.REVOKE,
                        LeaseRevokeRequest.newBuilder().setID(lease.getID()).build(),
                        when);
            }
            call(Rpc.PUT, PutRequest.newBuilder().setKey(ALL).build(), when);
            call(Rpc.DELETE, DeleteRangeRequest.newBuilder().setKey(ALL).build(), when);
            call(
                    Rpc.COMPACT,
                    CompactionRequest.newBuilder().setRevision(state.revision()).build(),
                    when);
            ours.renewWatches();
            real.renewWatches();
            marks = 0;
        }

        private Reply call(Rpc rpc, Message request, String when) throws InterruptedException {
            return compare(new Step.Call(rpc, request), when);
        }
    }
}
