package dev.pharos.server;

import static dev.pharos.kvstore.validation.TestRequests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.storage.LogIdentity;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.raft.storage.WalOptions;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.MemberAddRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberAddResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("long")
class InterruptedJoinTest {
    /** A URL where nothing listens, so that the other members can't connect to the new one first. */
    private static final String UNREACHABLE_URL = "http://127.0.0.1:1";

    @TempDir
    private Path home;

    @Test
    void a_member_that_stopped_before_its_first_entry_joins_at_its_next_start() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                        home.resolve("first"), 2, "--heartbeat-interval=50", "--election-timeout=500");
                LocalClusterClient client = new LocalClusterClient(cluster.member(0))) {
            client.kv().put(put("a", "1"));
            LocalServer joining = cluster.newMember(home.resolve("second"));
            begin(joining, announce(client));

            joining.start();
            try (LocalClusterClient joinedClient = new LocalClusterClient(joining)) {
                assertThat(joinedClient.value("a")).isEqualTo("1");
            }
        }
    }

    private static LogIdentity announce(LocalClusterClient client) throws Exception {
        MemberAddRequest request =
                MemberAddRequest.newBuilder().addPeerURLs(UNREACHABLE_URL).build();
        MemberAddResponse[] added = new MemberAddResponse[1];
        Await.until(
                "the member is added",
                () -> LocalClusterClient.errorOf(() -> added[0] =
                                ClusterGrpc.newBlockingStub(client.channel()).memberAdd(request))
                        .equals("no error"));
        return new LogIdentity(
                added[0].getMember().getID(), added[0].getHeader().getClusterId());
    }

    /** Leaves the data of a first start that was interrupted after its first write. */
    private static void begin(LocalServer joining, LogIdentity identity) {
        Path folder = joining.dataDir().resolve("member");
        try (MemberStorage storage = MemberStorage.inDirectory(folder, WalOptions.defaults(), Runnable::run)) {
            assertThat(storage.create(identity).entries()).isEmpty();
        }
    }
}
