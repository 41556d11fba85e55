package dev.pharos.agent;

import static dev.pharos.agent.RawClient.bytes;
import static dev.pharos.agent.RawClient.prefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pharos.agent.RawClient.WatchStream;
import dev.pharos.client.Client;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads of followed prefixes. */
@Timeout(240)
@Tag("long")
final class ProxyReadTest {
    @TempDir
    Path folder;

    @Test
    void a_view_answers_random_ranges_as_the_server_does() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder);
                RawClient direct = RawClient.connect(cluster.endpoint())) {
            Random random = new Random(1);
            for (int key = 0; key < 100; key++) {
                direct.put("app/" + key, "initial" + key);
            }
            try (TestProxy proxy = TestProxy.start(cluster.endpoint(), "--follow=app/");
                    RawClient local = RawClient.connect(proxy.endpoint())) {
                proxy.awaitMetric("live_views", 1);
                for (int step = 0; step < 500; step++) {
                    change(direct, random, step);
                    RangeRequest request = randomRange(random);
                    assertThat(local.kv().range(request))
                            .as("%s", request)
                            .isEqualTo(direct.kv().range(request));
                }
                assertThat(proxy.metric("local_reads_total")).isGreaterThan(300);
            }
        }
    }

    private static void change(RawClient direct, Random random, int step) {
        String key = (random.nextInt(4) == 0 ? "other/" : "app/") + random.nextInt(100);
        if (random.nextInt(4) == 0) {
            direct.kv()
                    .deleteRange(
                            DeleteRangeRequest.newBuilder().setKey(bytes(key)).build());
        } else {
            direct.kv()
                    .put(PutRequest.newBuilder()
                            .setKey(bytes(key))
                            .setValue(bytes(random.nextInt() + "/" + step))
                            .setLease(random.nextInt(10) == 0 ? direct.grant() : 0)
                            .build());
        }
    }

    /** Doesn't sort by version, because the order of ties is undefined. */
    private static RangeRequest randomRange(Random random) {
        LongSupplier revision = () -> random.nextInt(5) == 0 ? random.nextInt(600) : 0;
        return RangeRequest.newBuilder()
                .setKey(bytes("app/" + random.nextInt(50)))
                .setRangeEnd(bytes(random.nextInt(5) == 0 ? "" : "app/" + random.nextInt(100)))
                .setLimit(random.nextInt(6) - 1)
                .setSortOrderValue(random.nextInt(3))
                .setSortTargetValue(List.of(0, 0, 2, 3, 4).get(random.nextInt(5)))
                .setKeysOnly(random.nextInt(4) == 0)
                .setCountOnly(random.nextInt(8) == 0)
                .setMinModRevision(revision.getAsLong())
                .setMaxModRevision(revision.getAsLong())
                .setMinCreateRevision(revision.getAsLong())
                .setMaxCreateRevision(revision.getAsLong())
                .build();
    }

    @Test
    void reads_are_never_older_than_acknowledged_writes_while_members_restart() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (LocalCluster cluster = LocalCluster.start(folder, 3);
                Client writer = Client.connect(
                        cluster.members().stream().map(LocalServer::endpoint).toArray(String[]::new));
                TestProxy proxy = TestProxy.start(
                        cluster.members().stream().map(LocalServer::endpoint).collect(Collectors.joining(",")),
                        "--follow=app/");
                RawClient local = RawClient.connect(proxy.endpoint())) {
            AtomicLong acknowledged =
                    new AtomicLong(writer.kv().put("app/n", "x").revision());
            AtomicBoolean isDone = new AtomicBoolean();
            WatchStream watch = local.watch(prefix("app/"));
            long start = acknowledged.get();
            List<Future<?>> tasks = new ArrayList<>();
            tasks.add(threads.submit(() -> write(writer, acknowledged, isDone)));
            for (int reader = 0; reader < 4; reader++) {
                tasks.add(threads.submit(() -> read(local, acknowledged, isDone)));
            }
            for (LocalServer member : cluster.members()) {
                member.stop();
                long reads = proxy.metric("local_reads_total");
                long written = acknowledged.get();
                TestAgent.await(() -> {
                    assertThat(proxy.metric("local_reads_total")).isGreaterThan(reads + 200);
                    assertThat(acknowledged).hasValueGreaterThan(written + 50);
                });
                member.start();
            }
            isDone.set(true);
            for (Future<?> task : tasks) {
                task.get();
            }
            for (long next = start + 1; next <= acknowledged.get(); ) {
                for (Event event : watch.next().getEventsList()) {
                    assertThat(event.getKv().getModRevision()).isEqualTo(next++);
                }
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static void write(Client writer, AtomicLong acknowledged, AtomicBoolean isDone) {
        while (!isDone.get()) {
            try {
                acknowledged.set(writer.kv().put("app/n", "x").revision());
            } catch (CallFailedException duringFailover) {
                // It may have been applied, which readers may or may not see.
            }
        }
    }

    private static void read(RawClient local, AtomicLong acknowledged, AtomicBoolean isDone) {
        while (!isDone.get()) {
            long before = acknowledged.get();
            try {
                RangeResponse response = local.kv()
                        .range(RangeRequest.newBuilder().setKey(bytes("app/n")).build());
                assertThat(response.getKvs(0).getModRevision()).isGreaterThanOrEqualTo(before);
            } catch (StatusRuntimeException failure) {
                assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            }
        }
    }

    @Test
    void a_serializable_read_sees_the_write_before_it() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder);
                TestProxy proxy = TestProxy.start(cluster.endpoint(), "--follow=app/");
                RawClient local = RawClient.connect(proxy.endpoint())) {
            proxy.awaitMetric("live_views", 1);
            for (int value = 0; value < 300; value++) {
                local.put("app/a", "v" + value);
                assertThat(local.getSerializable("app/a")).isEqualTo("v" + value);
            }
            assertThat(proxy.metric("local_reads_total")).isGreaterThan(200);
        }
    }

    @Test
    void without_the_cluster_only_serializable_reads_go_on() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder);
                TestProxy proxy = TestProxy.start(cluster.endpoint(), "--follow=app/");
                RawClient local = RawClient.connect(proxy.endpoint())) {
            proxy.awaitMetric("live_views", 1);
            local.put("app/a", "1");
            assertThat(local.get("app/a")).isEqualTo("1");
            local.put("other", "moves the revision beyond that of the view");
            assertThat(TestProxy.get(proxy.port(), "/health").statusCode()).isEqualTo(200);

            cluster.member(0).stop();

            assertThat(local.getSerializable("app/a")).isEqualTo("1");
            assertThat(proxy.metric("stale_reads_total")).isEqualTo(1);
            Stream.<ThrowingCallable>of(
                            () -> local.get("app/a"),
                            () -> local.put("app/a", "2"),
                            () -> local.getSerializable("other"),
                            () -> local.with("hasleader", "true").getSerializable("app/a"))
                    .map(call ->
                            CompletableFuture.supplyAsync(() -> catchThrowable(call), task -> new Thread(task).start()))
                    .toList()
                    .forEach(failure ->
                            assertThat(failure.join()).hasMessage("UNAVAILABLE: there is no connection available"));
            assertThat(TestProxy.get(proxy.port(), "/health").statusCode()).isEqualTo(503);

            cluster.member(0).start();
            TestAgent.await(() -> local.put("app/a", "3"));
            assertThat(local.getSerializable("app/a")).isEqualTo("3");
        }
    }

    @Test
    void a_prefix_that_outgrows_its_memory_is_read_from_the_cluster() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder);
                TestProxy proxy = TestProxy.start(cluster.endpoint(), "--follow=app/", "--follow-max-bytes=1000");
                RawClient local = RawClient.connect(proxy.endpoint())) {
            proxy.awaitMetric("live_views", 1);
            local.put("app/large", "x".repeat(2000));
            proxy.awaitMetric("live_views", 0);

            assertThat(local.getSerializable("app/large")).hasSize(2000);
            assertThat(proxy.metric("local_reads_total")).isZero();
        }
    }
}
