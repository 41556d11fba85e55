package dev.pharos.server.several;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.chaos.ServerSettings;
import dev.pharos.server.several.ClusterProcessMember.Program;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests clusters whose members have different settings. */
@Timeout(300)
@Tag("long")
class UnequalMembersTest {
    private static final String FULL = "etcdserver: mvcc: database space exceeded";

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    private ProcessCluster two(UnaryOperator<ServerSettings> first, UnaryOperator<ServerSettings> second) {
        ProcessCluster cluster = new ProcessCluster(folder);
        cluster.found(List.of(cluster.make(Program.PHAROS, first), cluster.make(Program.PHAROS, second)));
        return cluster;
    }

    @Test
    void a_burst_of_keys_through_a_large_member_stops_at_the_limit_of_the_smallest() {
        try (ProcessCluster cluster = two(large -> large.withJvm("-Xmx2g"), small -> small.withJvm("-Xmx100m"))) {
            ClusterProcessMember large = cluster.members().get(0);
            ClusterProcessMember small = cluster.members().get(1);
            AtomicInteger next = new AtomicInteger();
            Supplier<String> writer = () -> Stream.generate(() -> putKeys(large, next.getAndAdd(100)))
                    .filter(error -> !error.isEmpty() && !error.endsWith("too many requests"))
                    .findFirst()
                    .orElseThrow();

            List<CompletableFuture<String>> errors = Stream.generate(
                            () -> CompletableFuture.supplyAsync(writer, task -> new Thread(task).start()))
                    .limit(8)
                    .toList();

            assertThat(errors).extracting(CompletableFuture::join).containsOnly(FULL);
            large.process().awaitOutput("increase PHAROS_HEAP on " + small.name());
            assertThat(small.isRunning()).as(small.process()::describe).isTrue();
            cluster.assertEqual();
        }
    }

    /** Puts a hundred long keys. Returns an empty string, or the error. */
    private static String putKeys(ClusterProcessMember member, int first) {
        TxnRequest.Builder some = TxnRequest.newBuilder();
        for (int i = first; i < first + 100; i++) {
            some.addSuccess(
                    RequestOp.newBuilder().setRequestPut(ClusterProcessMember.pair(i + "-".repeat(14_000), "")));
        }
        try {
            var unused = member.connection().kv().txn(some.build());
            return "";
        } catch (StatusRuntimeException rejected) {
            return String.valueOf(rejected.getStatus().getDescription());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_request_reaches_members_that_would_not_take_one_so_long_from_clients(int leader) {
        // New JVMs on a busy machine may pause for longer than the default timeout while they copy the request.
        String timeout = "--election-timeout=3000";
        try (ProcessCluster cluster = two(
                first -> first.withFlags(timeout, "--max-request-bytes=25000000"),
                second -> second.withFlags(timeout))) {
            ByteString value = ByteString.copyFrom(new byte[20_000_000]);
            ClusterProcessMember generous = cluster.members().get(0);
            PutRequest put = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("long"))
                    .setValue(value)
                    .build();
            cluster.moveLeader(cluster.members().get(leader));
            long term = generous.status().getRaftTerm();

            assertThat(generous.connection().kv().put(put).getHeader().getRaftTerm())
                    .isEqualTo(term);

            cluster.assertEqual();
        }
    }
}
