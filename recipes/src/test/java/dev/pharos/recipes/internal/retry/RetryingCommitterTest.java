package dev.pharos.recipes.internal.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.OrdersApplication;
import dev.pharos.recipes.atomic.DistributedAtomicLong;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class RetryingCommitterTest {
    private static final String RECEIPTS = "apps/orders/.pharos/receipts/";
    private static final Txn CREATION = Txn.when(Compare.absent("a")).then(Put.of("a", "mine"));

    @TempDir
    private static Path folder;

    private static LocalCluster cluster;
    private static OrdersApplication orders;
    private static Client other;

    private FaultInjectingProxy proxy;
    private Client client;
    private RetryingCommitter committer;
    private long before;

    @BeforeAll
    static void start() throws InterruptedException {
        cluster = LocalCluster.start(folder.resolve("data"), "--bcrypt-cost=4");
        orders = new OrdersApplication(cluster.endpoint(), folder);
        orders.create();
        other = orders.connectAsRoot();
    }

    @AfterAll
    static void stop() {
        other.close();
        cluster.close();
    }

    @BeforeEach
    void connect() {
        proxy = FaultInjectingProxy.forServer(cluster.endpoint());
        client = orders.connect(proxy.endpoint());
        committer = new RetryingCommitter(client);
        other.kv().commit(Txn.of(Delete.key("a"), Delete.prefix("apps/")));
        before = client.kv().get(Get.key("a")).revision();
    }

    @AfterEach
    void disconnect() {
        client.close();
        proxy.close();
    }

    private CompletableFuture<TxnResult> awaitApplied(CompletableFuture<TxnResult> result) {
        Await.until(() -> other.kv().get("a").isPresent());
        assertThat(result).isNotDone();
        return result;
    }

    private static void overwriteToken() {
        List<KeyValue> tokens = other.kv().get(Get.prefix(RECEIPTS)).keyValues();
        assertThat(tokens).hasSize(1);
        other.kv().put(Put.of(tokens.get(0).key(), Bytes.fromUtf8("another")));
    }

    @Test
    void an_applied_transaction_is_recognised_after_a_lost_response() {
        proxy.dropResponses();
        CompletableFuture<TxnResult> result = awaitApplied(committer.commitExactlyOnce(CREATION, before));
        proxy.heal();
        assertThat(result.join().succeeded()).isTrue();
        assertThat(other.kv().get("a").orElseThrow().version()).isEqualTo(1);
    }

    @Test
    void an_overwritten_token_is_found_in_the_history() {
        proxy.dropResponses();
        CompletableFuture<TxnResult> result = awaitApplied(committer.commitExactlyOnce(CREATION, before));
        KeyValue written = other.kv().get("a").orElseThrow();
        other.kv().put("a", "theirs");
        overwriteToken();
        proxy.heal();
        assertThat(result.join().revision()).isEqualTo(written.modRevision());
        assertThat(other.kv().get("a").orElseThrow().value()).isEqualTo(Bytes.fromUtf8("theirs"));
    }

    @Test
    void an_addition_whose_receipt_was_deleted_is_not_applied_again() {
        Await.until(
                () -> client.kv().get("a").isEmpty() && client.rpc().channel().isMultiplexing());
        DistributedAtomicLong counter = DistributedAtomicLong.of(client, "a");
        counter.add(1);
        proxy.dropResponses();
        CompletableFuture<Long> sum = counter.addAsync(100);
        Await.until(() -> DistributedAtomicLong.of(other, "a").get() == 101);
        assertThat(other.kv().get(Get.prefix(RECEIPTS)).keyValues()).isNotEmpty();
        other.kv().delete(Delete.prefix(RECEIPTS));
        proxy.heal();
        assertThat(sum.join()).isEqualTo(101);
        assertThat(counter.get()).isEqualTo(101);
    }

    @Test
    void a_transaction_that_was_undone_is_not_applied_again() {
        proxy.dropResponses();
        CompletableFuture<TxnResult> result = awaitApplied(committer.commitExactlyOnce(CREATION, before));
        other.kv().delete("a");
        proxy.heal();
        assertThat(result.join().succeeded()).isTrue();
        assertThat(other.kv().get("a")).isEmpty();
    }

    @Test
    void a_lost_request_is_sent_again() {
        proxy.dropRequests();
        CompletableFuture<TxnResult> result = committer.commitExactlyOnce(CREATION, before);
        proxy.heal();
        assertThat(result.join().succeeded()).isTrue();
    }

    @Test
    void an_equal_write_of_another_client_is_not_mistaken_for_its_own() {
        proxy.dropRequests();
        CompletableFuture<TxnResult> result = committer.commitExactlyOnce(CREATION, before);
        other.kv().put("a", "mine");
        proxy.heal();
        assertThat(result.join().succeeded()).isFalse();
    }

    @Test
    void the_outcome_is_unknown_after_a_compaction() {
        proxy.dropResponses();
        CompletableFuture<TxnResult> result = awaitApplied(committer.commitExactlyOnce(CREATION, before));
        overwriteToken();
        other.kv().compact(other.kv().put("b", "1").revision());
        proxy.heal();
        assertThatThrownBy(result::join).hasCauseInstanceOf(CallOutcomeUnknownException.class);
    }

    @Test
    void an_at_most_once_transaction_is_not_retried_after_a_lost_response() {
        proxy.dropResponses();
        CompletableFuture<TxnResult> result = awaitApplied(committer.commitAtMostOnce(Txn.of(Put.of("a", "1"))));
        proxy.heal();
        assertThatThrownBy(result::join).hasCauseInstanceOf(CallOutcomeUnknownException.class);
    }

    @Test
    void an_idempotent_transaction_is_retried_until_it_is_answered() throws InterruptedException {
        cluster.member(0).stop();
        CompletableFuture<TxnResult> result = committer.commitIdempotent(Txn.of(Get.key("a")));
        cluster.member(0).start();
        assertThat(result.join().get(0).keyValues()).isEmpty();
    }

    @Test
    void a_rejection_is_reported_at_once() {
        assertThatThrownBy(() -> committer
                        .commitExactlyOnce(Txn.of(Put.of("a", "1"), Put.of("a", "2")), before)
                        .join())
                .hasCauseInstanceOf(CallFailedException.class)
                .hasMessageContaining("duplicate key");
    }
}
