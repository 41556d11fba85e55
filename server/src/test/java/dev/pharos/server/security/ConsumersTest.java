package dev.pharos.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.pharos.server.RecordingStreamObserver;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.pharospb.AcknowledgeRequest;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a client can do with the stream of consumers. {@link PermissionMatrixTest} has its permissions. */
@Timeout(120)
final class ConsumersTest {

    private LocalCluster cluster;

    private Connection connection;

    private UserClient root;

    @BeforeEach
    void start(@TempDir Path folder) throws InterruptedException {
        cluster = LocalCluster.start(folder, "--unsafe-no-fsync", "--bcrypt-cost=4", "--max-txn-ops=2");
        connection = Connection.to(cluster.endpoint());
        root = UserClient.anonymous(connection).enableAuth();
        root.call("LeaseGrant", "ID: 1 TTL: 600");
        root.addUser("a", "permType: WRITE key: 'a/' range_end: 'a0'");
    }

    @AfterEach
    void stop() {
        connection.close();
        cluster.close();
    }

    private static void acknowledge(UserClient user, List<String> prefixes) throws InterruptedException {
        RecordingStreamObserver<Message> responses = new RecordingStreamObserver<>();
        StreamObserver<Message> stream = user.open("Acknowledge", responses);
        for (List<String> batch : Lists.partition(prefixes, 2000)) {
            AcknowledgeRequest.Builder request = AcknowledgeRequest.newBuilder().setLease(1);
            batch.forEach(prefix -> request.addPositionsBuilder().setPrefix(ByteString.copyFromUtf8(prefix)));
            stream.onNext(request.build());
            responses.next();
        }
    }

    private long keysOf(String user, String filter) {
        return ((RangeResponse) root.call("Range", "key: '%s/' range_end: '%1$s0' %s".formatted(user, filter)))
                .getKvsCount();
    }

    @Test
    void a_silent_consumer_does_not_outlast_its_permission() throws InterruptedException {
        acknowledge(root.logIn("a"), List.of("a/orders/"));
        Await.until(() -> keysOf("a", "") == 1);
        assertThat(root.outcome("Acknowledge", "positions {prefix: 'a/orders/' revision: -1}"))
                .contains("negative");

        root.call("UserDelete", "name: 'a'");

        Await.until(() -> keysOf("a", "") == 0);
        Await.until(
                "the member has no lease",
                () -> ((LeaseLeasesResponse) root.call("LeaseLeases", "")).getLeasesCount() == 1);
    }

    @Test
    void a_consumer_that_exceeds_its_quota_is_told_so_and_does_not_stop_others() throws Exception {
        root.call("Put", "key: 'pharos.quotas/user/a' value: '{\"keys\":3}'");
        RecordingStreamObserver<Message> responses = new RecordingStreamObserver<>();
        String positions = IntStream.range(0, 10)
                .mapToObj(i -> " positions {prefix: 'a/" + i + "/'}")
                .collect(Collectors.joining());

        root.logIn("a")
                .open("Acknowledge", responses)
                .onNext(UserClient.request("Acknowledge", "lease: 1" + positions));
        acknowledge(root, List.of("b/orders/"));

        assertThat(responses.end()).contains("quota exceeded");
        Await.until(() -> keysOf("a", "") == 0 && keysOf("b", "") == 1);
    }

    @Test
    void the_many_services_of_one_tenant_do_not_hold_up_those_of_another() throws InterruptedException {
        int many = 20_000;
        acknowledge(
                root.logIn("a"),
                IntStream.range(0, many).mapToObj(i -> "a/" + i + "/").toList());

        acknowledge(root, List.of("b/orders/"));

        Await.until(() -> keysOf("b", "") == 1);
        long written = ((RangeResponse) root.call("Range", "key: 'b/' range_end: 'b0'"))
                .getKvs(0)
                .getModRevision();
        assertThat(keysOf("a", "max_mod_revision: " + written)).isLessThan(many);
    }
}
