package dev.pharos.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.proto.pharospb.ClaimResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The contract of {@code pharospb.Queues}. */
@Timeout(60)
class QueueClaimsTest {
    private static final String CLAIM = "name: 'q' lease: 1 token: 'mine' first_not_due: '5' ";

    private LocalCluster cluster;
    private Connection connection;
    private UserClient client;

    @BeforeEach
    void start(@TempDir Path folder) throws InterruptedException {
        cluster = LocalCluster.start(folder, "--unsafe-no-fsync");
        connection = Connection.to(cluster.endpoint());
        client = UserClient.anonymous(connection);
        client.call("LeaseGrant", "ID: 1 TTL: 600");
    }

    @AfterEach
    void stop() {
        connection.close();
        cluster.close();
    }

    private void put(String... keys) {
        for (String key : keys) {
            client.call("Put", "key: '" + key + "' value: 'of " + key + "'");
        }
    }

    private List<String> claim(int count) {
        return idsOf(client.call("Claim", CLAIM + "count: " + count));
    }

    private static List<String> idsOf(Message response) {
        return ((ClaimResponse) response)
                .getClaimsList().stream()
                        .map(claim -> claim.getId().toStringUtf8())
                        .toList();
    }

    @Test
    void the_first_unclaimed_items_are_claimed_and_their_attempts_counted() {
        put("q/i/a", "q/c/a", "q/i/b", "q/t/b", "q/i/c", "q/i/d", "q/l/5.e");

        ClaimResponse response = (ClaimResponse) client.call("Claim", CLAIM + "count: 2");

        assertThat(response.getClaimsList())
                .map(claim -> claim.getValue().toStringUtf8() + ", attempt " + claim.getAttempts())
                .containsExactly("of q/i/b, attempt 2", "of q/i/c, attempt 1");
        KeyValue claim = ((RangeResponse) client.call("Range", "key: 'q/c/c'")).getKvs(0);
        assertThat(claim.getValue().toStringUtf8()).isEqualTo("mine");
        assertThat(claim.getLease()).isEqualTo(1);
        assertThat(claim.getCreateRevision()).isEqualTo(response.getHeader().getRevision());
    }

    @Test
    void callers_that_come_together_get_different_items_without_a_race_in_the_log() {
        put(IntStream.range(0, 50).mapToObj(id -> "q/i/" + id).toArray(String[]::new));
        long before = raftIndex();

        List<CompletableFuture<Message>> calls = IntStream.range(0, 50)
                .mapToObj(id -> client.start("Claim", CLAIM + "count: 1"))
                .toList();

        assertThat(calls.stream().flatMap(call -> idsOf(call.join()).stream()))
                .hasSize(50)
                .doesNotHaveDuplicates();
        assertThat(raftIndex() - before).isEqualTo(50);
    }

    private long raftIndex() {
        return ((StatusResponse) client.call("Status", "")).getRaftIndex();
    }

    @Test
    void a_wait_ends_soon_or_with_a_new_item_and_claims_nothing() {
        String waiting = CLAIM + "count: 1 wait_millis: 4000000000";
        assertThat(((ClaimResponse) client.call("Claim", waiting)).getAskAgain())
                .isFalse();

        // The put may come before or after the wait.
        Await.until("an item comes during a wait", () -> {
            client.call("DeleteRange", "key: 'q/' range_end: 'q0'");
            CompletableFuture<Message> call = client.start("Claim", waiting);
            client.call("Range", "key: 'q'");
            put("q/i/a");
            return ((ClaimResponse) call.join()).getAskAgain();
        });
        assertThat(claim(1)).containsExactly("a");
    }

    @Test
    void no_item_overtakes_one_that_is_long_or_due() {
        client.call("Put", "key: 'q/i/b' value: '" + "v".repeat(5000) + "'");
        put("q/i/a", "q/i/c");
        assertThat(claim(3)).containsExactly("a");
        assertThat(claim(3)).isEmpty();

        client.call("DeleteRange", "key: 'q/i/b'");
        put("q/l/4.b");
        assertThat(claim(3)).isEmpty();
        client.call("DeleteRange", "key: 'q/l/4.b'");
        assertThat(claim(3)).containsExactly("c");
    }

    @Test
    void a_claim_that_is_cancelled_or_rejected_leaves_its_item_to_the_next_one() {
        put("q/i/a", "q/x/lease-1");

        assertThat(idsOf(client.call("Claim", "name: 'q' lease: 1 token: 'late' count: 1")))
                .isEmpty();
        assertThat(client.outcome("Claim", "name: 'q' lease: 2 count: 1")).isEqualTo("requested lease not found");
        assertThat(client.outcome("Claim", "name: 'q' count: 1")).contains("a claim requires a lease");
        assertThat(idsOf(client.call("Claim", "name: 'q' lease: 1 count: 1 fence_revision: 1000000")))
                .containsExactly("a");
    }
}
