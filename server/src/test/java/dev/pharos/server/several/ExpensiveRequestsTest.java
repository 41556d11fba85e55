package dev.pharos.server.several;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.blackbox.WatchRecorder;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest.FilterType;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.v3lockpb.LockGrpc;
import dev.pharos.wire.proto.v3lockpb.LockRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Combines what a client can accumulate on a member with each kind of write and query. All requests are small and
 * valid. The member must survive, a watcher that reads must get every event, and queries must leave Raft's threads
 * alone. The data and the heap are scaled down together. The test of this name in {@code kvstore} covers single
 * entries.
 */
@Timeout(600)
@Tag("long")
@Tag("campaign")
class ExpensiveRequestsTest {
    private static final int KEYS = 12_800;
    private static final int KEYS_PER_TXN = 128;
    private static final int WATCHERS = 2_500;
    private static final int READERS = 4;
    private static final int WAITERS = 300;
    private static final int QUERIES = 64;
    private static final ByteString FROM = copyFromUtf8("data/");
    private static final ByteString TO = copyFromUtf8("data0");

    /** What a client keeps open. Its watchers stop reading as soon as they exist. */
    private enum Crowd {
        STREAMS,
        OVERLAPPING_RANGES,
        FILTERS,
        WAITERS
    }

    /** Each write changes all keys, which are attached to one lease. */
    private enum Write {
        DELETE,
        REVOKE,
        TRANSACTIONS,
        DELETE_WITH_PREVIOUS
    }

    private enum Query {
        ATTACHED_KEYS,
        LEASES,
        COUNT,
        SORTED,
        OLD_REVISION,
        COMPARE
    }

    private final Random random = new Random(Campaigns.seed(1));
    private final ExecutorService callers = Executors.newFixedThreadPool(4);
    private ProcessCluster cluster;
    private ClusterProcessMember member;
    private long lease;

    @BeforeEach
    void start(@TempDir(factory = MemoryFolder.class) Path folder) {
        Prerequisites.linux("the processor time of threads");
        cluster = ProcessCluster.ofThree(folder, plain -> plain.withJvm("-Xmx128m", "-XX:MaxDirectMemorySize=384m"));
    }

    @AfterEach
    void stop() {
        callers.shutdownNow();
        cluster.close();
    }

    /** The first four rounds contain every crowd and every write, and the first sixteen every pair of them. */
    @Test
    void no_combination_stops_a_member_or_costs_a_reading_watcher_an_event() throws Exception {
        for (int round = 0; round < Campaigns.length(4, 32); round++) {
            member = round % 2 == 0 ? cluster.leader() : cluster.follower();
            Crowd crowd = Crowd.values()[round % Crowd.values().length];
            Write write = Write.values()[(round + round / Crowd.values().length) % Write.values().length];
            try {
                run(crowd, write, round);
            } catch (StatusRuntimeException | AssertionError failure) {
                throw new AssertionError(
                        crowd + " and " + write + " on " + member.process().describe(), failure);
            }
        }
        cluster.assertEqual();
    }

    private void run(Crowd crowd, Write write, int round) throws Exception {
        lease = grant();
        long revision = putAll();
        // The small window keeps the events that nobody reads out of this process.
        ManagedChannel channel = NettyChannelBuilder.forTarget(
                        URI.create(member.clientUrl()).getAuthority())
                .usePlaintext()
                .flowControlWindow(1024)
                .build();
        try {
            open(crowd, channel);
            for (int i = 0; i < 2; i++) {
                assertSparesRaft(Query.values()[(2 * round + i) % Query.values().length], revision);
            }
            assertBurstIsServed();
            assertAllEventsArrive(write);
        } finally {
            channel.shutdownNow();
        }
        assertThat(cluster.running()).hasSize(3).noneMatch(each -> each.says("OutOfMemoryError"));
    }

    private long grant() {
        return member.connection()
                .lease()
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3_600).build())
                .getID();
    }

    private static ByteString key(int number) {
        return copyFromUtf8("data/%05d".formatted(number));
    }

    /** Returns the last revision. */
    private long putAll() throws Exception {
        inParallel(KEYS / KEYS_PER_TXN, group -> () -> {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = 0; i < KEYS_PER_TXN; i++) {
                txn.addSuccessBuilder()
                        .getRequestPutBuilder()
                        .setKey(key(group * KEYS_PER_TXN + i))
                        .setLease(lease);
            }
            return member.connection().kv().txn(txn.build());
        });
        return member.revisionHere();
    }

    private void inParallel(int count, IntFunction<Callable<Object>> calls) throws Exception {
        for (Future<Object> call :
                callers.invokeAll(IntStream.range(0, count).mapToObj(calls).toList())) {
            call.get();
        }
    }

    private void open(Crowd crowd, ManagedChannel channel) throws Exception {
        switch (crowd) {
            case STREAMS -> watch(channel, WATCHERS, i -> allKeys());
            case OVERLAPPING_RANGES -> watch(channel, 5, i -> allKeys().setKey(key(i)));
            case FILTERS ->
                watch(
                        channel,
                        50,
                        i -> allKeys()
                                .setPrevKv(random.nextBoolean())
                                .setFragment(random.nextBoolean())
                                .addFilters(random.nextBoolean() ? FilterType.NOPUT : FilterType.NODELETE));
            case WAITERS -> waitForLock(channel);
        }
    }

    private static WatchCreateRequest.Builder allKeys() {
        return WatchCreateRequest.newBuilder().setKey(FROM).setRangeEnd(TO);
    }

    private static void watch(ManagedChannel channel, int streams, IntFunction<WatchCreateRequest.Builder> watches)
            throws InterruptedException {
        CountDownLatch created = new CountDownLatch(WATCHERS);
        int perStream = WATCHERS / streams;
        for (int stream = 0; stream < streams; stream++) {
            ClientCall<WatchRequest, WatchResponse> call =
                    channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(WatchResponse response) {
                            if (!response.getCanceled()) {
                                created.countDown();
                            }
                        }
                    },
                    new Metadata());
            call.request(perStream);
            for (int i = 0; i < perStream; i++) {
                call.sendMessage(WatchRequest.newBuilder()
                        .setCreateRequest(watches.apply(stream * perStream + i))
                        .build());
            }
        }
        assertThat(created.await(60, TimeUnit.SECONDS))
                .as("all watches are created")
                .isTrue();
    }

    private void waitForLock(ManagedChannel channel) {
        for (int i = 0; i < WAITERS; i++) {
            LockRequest.Builder lock = LockRequest.newBuilder().setName(copyFromUtf8("lock" + lease));
            var unused =
                    LockGrpc.newFutureStub(channel).lock(lock.setLease(grant()).build());
        }
        RangeRequest waiters = ClusterProcessMember.one("lock" + lease + "/")
                .setRangeEnd(copyFromUtf8("lock" + lease + "0"))
                .setCountOnly(true)
                .build();
        Await.until("all wait", () -> member.connection().kv().range(waiters).getCount() == WAITERS);
    }

    /** Compares the processor time of Raft's threads with that of all threads, on all members together. */
    private void assertSparesRaft(Query query, long revision) throws Exception {
        long raftBefore = ticks("raft-worker");
        long allBefore = ticks("");
        for (int batch = 0; batch < 8 && ticks("") - allBefore < 150; batch++) {
            inParallel(QUERIES, i -> () -> ask(query, member.connection(), revision));
        }
        assertThat(ticks("raft-worker") - raftBefore)
                .as("ticks of Raft's threads for %s", query)
                .isLessThan(15 + (ticks("") - allBefore) / 5);
    }

    private Object ask(Query query, Connection connection, long revision) {
        RangeRequest.Builder range =
                RangeRequest.newBuilder().setKey(FROM).setRangeEnd(TO).setLimit(1);
        return switch (query) {
            case ATTACHED_KEYS ->
                connection
                        .lease()
                        .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                                .setID(lease)
                                .setKeys(true)
                                .build());
            case LEASES -> connection.lease().leaseLeases(LeaseLeasesRequest.getDefaultInstance());
            case COUNT ->
                connection.kv().range(range.setMinModRevision(revision).build());
            case SORTED ->
                connection
                        .kv()
                        .range(range.setSortTarget(RangeRequest.SortTarget.VALUE)
                                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                                .build());
            case OLD_REVISION ->
                connection
                        .kv()
                        .range(range.setRevision(revision - KEYS / KEYS_PER_TXN / 2)
                                .build());
            case COMPARE ->
                connection
                        .kv()
                        .txn(TxnRequest.newBuilder()
                                .addCompare(Compare.newBuilder()
                                        .setKey(FROM)
                                        .setRangeEnd(TO)
                                        .setTarget(Compare.CompareTarget.VALUE))
                                .build());
        };
    }

    /** Returns the processor time of the threads whose names have a prefix. */
    private long ticks(String prefix) throws IOException {
        long ticks = 0;
        for (ClusterProcessMember each : cluster.members()) {
            try (Stream<Path> threads =
                    Files.list(Path.of("/proc/" + each.process().pid(), "task"))) {
                ticks += threads.mapToLong(thread -> ticks(thread, prefix)).sum();
            }
        }
        return ticks;
    }

    private static long ticks(Path thread, String prefix) {
        try {
            // The fields of proc_pid_stat(5): the name in parentheses, and later the user time and the system time.
            String stat = Files.readString(thread.resolve("stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            boolean counts = stat.contains("(" + prefix) && !stat.contains("Compiler");
            return counts ? Long.parseLong(fields[11]) + Long.parseLong(fields[12]) : 0;
        } catch (IOException ended) {
            return 0;
        }
    }

    /** A follower has fewer connections to its leader than this burst has queries. */
    private void assertBurstIsServed() throws Exception {
        LeaseTimeToLiveRequest query =
                LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
        LeaseGrpc.LeaseFutureStub leases =
                LeaseGrpc.newFutureStub(member.connection().channel());
        assertThat(Futures.allAsList(Stream.generate(() -> leases.leaseTimeToLive(query))
                                .limit(300)
                                .toList())
                        .get())
                .allMatch(response -> response.getTTL() > 0);
    }

    private void assertAllEventsArrive(Write write) throws Exception {
        List<WatchRecorder> readers = new ArrayList<>();
        for (int i = 0; i < READERS; i++) {
            readers.add(WatchRecorder.open(member.connection()));
            readers.get(i).create(allKeys().setPrevKv(i % 2 == 0).setFragment(i / 2 == 0));
        }
        DeleteRangeRequest.Builder delete =
                DeleteRangeRequest.newBuilder().setKey(FROM).setRangeEnd(TO);
        switch (write) {
            case DELETE -> member.connection().kv().deleteRange(delete.build());
            case DELETE_WITH_PREVIOUS ->
                member.connection().kv().deleteRange(delete.setPrevKv(true).build());
            case REVOKE ->
                member.connection()
                        .lease()
                        .leaseRevoke(
                                LeaseRevokeRequest.newBuilder().setID(lease).build());
            case TRANSACTIONS -> putAll();
        }
        for (WatchRecorder reader : readers) {
            try (reader) {
                assertThat(reader.events(KEYS).stream()
                                .map(event -> event.getKv().getKey())
                                .distinct())
                        .hasSize(KEYS);
            }
        }
    }
}
