package dev.pharos.client.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.ClientTestBase;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@EveryServer
@Timeout(120)
final class KvTest extends ClientTestBase {
    /** The servers' default limit for the operations of a transaction, including nested ones. */
    private static final int MAX_OPERATIONS = 128;

    KvTest(TestServer server) {
        super(server);
    }

    private static List<String> keys(GetResult found) {
        return found.keyValues().stream().map(pair -> pair.key().toUtf8()).toList();
    }

    @Test
    void a_put_value_can_be_read_with_its_metadata() {
        PutResult put = kv.put("a", "1");
        KeyValue pair = kv.get("a").orElseThrow();
        assertThat(pair.value()).isEqualTo(Bytes.fromUtf8("1"));
        assertThat(pair.modRevision()).isEqualTo(put.revision());
        assertThat(pair.version()).isEqualTo(1);
        assertThat(kv.get("b")).isEmpty();
    }

    @Test
    void an_earlier_revision_can_be_read() {
        long before = kv.put("a", "1").revision();
        kv.put("a", "2");
        assertThat(kv.get(Get.key("a").atRevision(before)).first().orElseThrow().value())
                .isEqualTo(Bytes.fromUtf8("1"));
    }

    @Test
    void a_limited_result_says_that_there_are_more_keys() {
        kv.put("a/1", "x");
        kv.put("a/2", "x");
        kv.put("b", "x");
        GetResult found = kv.get(Get.prefix("a/").limit(1));
        assertThat(keys(found)).containsExactly("a/1");
        assertThat(found.hasMore()).isTrue();
        assertThat(found.count()).isEqualTo(2);
        assertThat(keys(kv.get(Get.prefix("a/").descendingBy(Get.SortField.CREATE_REVISION))))
                .containsExactly("a/2", "a/1");
    }

    @Test
    void a_transaction_executes_the_branch_for_its_conditions() {
        Txn claim = Txn.when(Compare.absent("owner"))
                .then(Put.of("owner", "me"), Get.key("owner"))
                .otherwise(Get.key("owner"));
        TxnResult first = kv.commit(claim);
        assertThat(first.succeeded()).isTrue();
        assertThat(first.get(1).first().orElseThrow().value()).isEqualTo(Bytes.fromUtf8("me"));
        TxnResult second = kv.commit(claim);
        assertThat(second.succeeded()).isFalse();
        assertThat(second.get(0).first().orElseThrow().modRevision()).isEqualTo(first.revision());
    }

    @Test
    void the_result_of_the_deepest_allowed_transaction_can_be_read() {
        Txn deepest = Txn.of(Put.of("a", "1"));
        for (int levels = 1; levels < MAX_OPERATIONS; levels++) {
            deepest = Txn.of(deepest);
        }
        TxnResult answer = kv.commit(deepest);
        for (int levels = 1; levels < MAX_OPERATIONS; levels++) {
            answer = answer.txn(0);
        }
        assertThat(answer.succeeded()).isTrue();
    }

    @Test
    void transactions_can_be_nested() {
        TxnResult outer = kv.commit(Txn.of(
                Put.of("a", "1"),
                Txn.when(Compare.exists("b")).then(Put.of("c", "1")).otherwise(Put.of("d", "1"))));
        assertThat(outer.txn(1).succeeded()).isFalse();
        assertThat(keys(kv.get(Get.range(KeyRange.all())))).containsExactly("a", "d");
    }

    @Test
    void a_write_can_depend_on_an_unchanged_key() {
        kv.put("a", "1");
        KeyValue seen = kv.get("a").orElseThrow();
        kv.put("a", "2");
        assertThat(kv.commit(Txn.when(Compare.unchanged(seen)).then(Put.of("a", "3")))
                        .succeeded())
                .isFalse();
    }

    @Test
    void a_deletion_returns_the_deleted_keys() {
        kv.put("a", "1");
        DeleteResult gone = kv.delete(Delete.prefix("a").withPrevious());
        assertThat(gone.deleted()).isEqualTo(1);
        assertThat(gone.previous().get(0).value()).isEqualTo(Bytes.fromUtf8("1"));
    }

    @Test
    void a_namespace_is_invisible_to_the_application() {
        try (Client inside = Client.builder()
                .endpoints(List.of(server.endpoint()))
                .namespace("app/")
                .build()) {
            kv.put("apple", "outside");
            inside.kv().put("a", "1");
            assertThat(keys(inside.kv().get(Get.range(KeyRange.all())))).containsExactly("a");
            assertThat(keys(inside.kv().get(Get.range(KeyRange.fromKey(Bytes.fromUtf8("a"))))))
                    .containsExactly("a");
            assertThat(inside.kv()
                            .commit(Txn.when(Compare.exists("a")).then(Delete.key("a")))
                            .succeeded())
                    .isTrue();
            assertThat(keys(kv.get(Get.range(KeyRange.all())))).containsExactly("apple");
        }
    }

    @Test
    void an_exception_contains_the_stack_trace_of_the_caller() {
        assertThatThrownBy(() -> kv.get(Get.key("a").atRevision(1_000_000)))
                .isInstanceOfSatisfying(
                        CallFailedException.class,
                        failure -> assertThat(failure.is(EtcdError.FUTURE_REVISION))
                                .isTrue())
                .satisfies(failure -> assertThat(failure.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().equals(KvTest.class.getName())));
    }

    @Test
    void futures_complete_on_callback_threads() {
        // If the answer arrives first, the test's own thread runs the function.
        Await.until("a callback thread completes a future", () -> {
            String thread = kv.async()
                    .put("a", "1")
                    .thenApply(done -> Thread.currentThread().getName())
                    .join();
            assertThat(thread).doesNotStartWith("pharos-client");
            return thread.startsWith("pharos-callback");
        });
    }

    @Test
    void a_call_on_an_interrupted_thread_fails_at_once() {
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> kv.put("interrupted", "1"))
                .isExactlyInstanceOf(CallFailedException.class)
                .hasMessageContaining("interrupted");
        assertThat(Thread.interrupted()).isTrue();
        assertThat(kv.get("interrupted")).isEmpty();
    }

    @Test
    void an_empty_key_is_rejected() {
        assertThatThrownBy(() -> Put.of("", "1")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Get.key("")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Compare.exists("")).isInstanceOf(IllegalArgumentException.class);
    }
}
