package dev.pharos.client.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.ClientTestBase;
import dev.pharos.client.metrics.ClientMeter;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.ServerKind;
import dev.pharos.testservers.TestServer;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@EveryServer
@Timeout(120)
final class ScanTest extends ClientTestBase {
    private static final int KEYS = 1200;
    private static final int KEYS_PER_TXN = 100;
    private static final Get ALL = Get.prefix("k/");

    ScanTest(TestServer server) {
        super(server);
    }

    @BeforeEach
    void fill() {
        for (int first = 0; first < KEYS; first += KEYS_PER_TXN) {
            kv.commit(Txn.of(names(first, first + KEYS_PER_TXN)
                    .map(name -> Put.of(name, "x"))
                    .toArray(Operation[]::new)));
        }
    }

    private static Stream<String> names(int from, int to) {
        return IntStream.range(from, to).mapToObj(number -> String.format("k/%05d", number));
    }

    private static List<String> keys(Stream<KeyValue> pairs) {
        try (pairs) {
            return pairs.map(pair -> pair.key().toUtf8()).toList();
        }
    }

    private static List<KeyValue> rest(Scan scan) {
        List<KeyValue> pairs = new ArrayList<>();
        for (List<KeyValue> page = scan.next().join();
                !page.isEmpty();
                page = scan.next().join()) {
            pairs.addAll(page);
        }
        return pairs;
    }

    @Test
    void a_scan_returns_all_keys_in_order() {
        assertThat(keys(kv.scan(ALL))).containsExactlyElementsOf(names(0, KEYS).toList());
        assertThat(keys(kv.scan(ALL.ascendingBy(Get.SortField.KEY).limit(777))))
                .containsExactlyElementsOf(names(0, 777).toList());
        assertThat(keys(kv.scan(Get.key("k/00007")))).containsExactly("k/00007");
        assertThat(keys(kv.scan(Get.prefix("nothing/")))).isEmpty();
    }

    @Test
    void a_page_of_large_values_has_fewer_keys() {
        names(0, 6).forEach(name -> kv.put(name, "x".repeat(1 << 20)));

        try (Scan scan = kv.async().scan(ALL)) {
            assertThat(scan.next().join()).hasSizeBetween(1, 3);
        }
        assertThat(keys(kv.scan(ALL))).containsExactlyElementsOf(names(0, KEYS).toList());
    }

    @Test
    void later_pages_are_streamed_if_the_server_supports_it() {
        Queue<String> calls = new ConcurrentLinkedQueue<>();
        ClientMetrics counting = new ClientMetrics() {
            @Override
            public void recordCall(String method, CallOutcome outcome, long nanos) {
                calls.add(method + " " + outcome);
            }

            @Override
            public void add(ClientMeter meter, int by) {}
        };
        try (Client counted = Client.builder()
                .endpoints(List.of(server.endpoint()))
                .metrics(counting)
                .build()) {
            assertThat(keys(counted.kv().scan(ALL))).hasSize(KEYS);
        }
        boolean hasRangeStream =
                server.kind() == ServerKind.PHAROS || !EtcdProcess.version().matches("3\\.[0-6]\\b.*");
        assertThat(calls.stream().filter(call -> call.startsWith("KV/")).count() == 1)
                .isEqualTo(hasRangeStream);
    }

    @Test
    void a_scan_ignores_later_writes() {
        try (Scan scan = kv.async().scan(ALL)) {
            int first = scan.next().join().size();
            kv.delete(Delete.prefix("k/"));
            assertThat(first + rest(scan).size()).isEqualTo(KEYS);
            assertThat(scan.revision()).isLessThan(kv.put("later", "x").revision());
        }
    }

    @Test
    void pages_with_large_values_contain_fewer_keys() {
        Bytes large = Bytes.wrapUnsafe(new byte[20_000]);
        names(0, 300).forEach(name -> kv.put(Put.of("large/" + name, large)));
        try (Scan scan = kv.async().scan(Get.prefix("large/"))) {
            assertThat(scan.next().join()).hasSize(100);
            for (List<KeyValue> page = scan.next().join();
                    !page.isEmpty();
                    page = scan.next().join()) {
                assertThat(page).hasSizeLessThanOrEqualTo(100);
            }
        }
    }

    @Test
    void a_scan_continues_after_a_server_restart() throws InterruptedException {
        try (Scan scan = kv.async().scan(ALL)) {
            int read = scan.next().join().size() + scan.next().join().size();
            server.stop();
            server.start();
            assertThat(read + rest(scan).size()).isEqualTo(KEYS);
        }
    }

    @Test
    void a_scan_fails_if_its_revision_is_compacted() {
        try (Stream<KeyValue> pairs = kv.scan(ALL)) {
            kv.compact(kv.put("k/00000", "y").revision());
            assertThatThrownBy(pairs::toList)
                    .isInstanceOfSatisfying(
                            CallFailedException.class,
                            failure ->
                                    assertThat(failure.is(EtcdError.COMPACTED)).isTrue())
                    .hasStackTraceContaining("start a new scan");
        }
    }

    @Test
    void a_scan_rejects_another_order_and_calls_after_close() {
        assertThatThrownBy(() -> kv.scan(ALL.descendingBy(Get.SortField.KEY)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> kv.scan(ALL.countOnly())).isInstanceOf(IllegalArgumentException.class);
        Scan scan = kv.async().scan(ALL);
        assertThat(scan.next().join()).isNotEmpty();
        scan.close();
        assertThatThrownBy(scan::next).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void a_namespace_is_invisible_to_the_application() {
        try (Client inside = Client.builder()
                .endpoints(List.of(server.endpoint()))
                .namespace("k/")
                .build()) {
            assertThat(keys(inside.kv().scan(Get.range(KeyRange.all()))))
                    .hasSize(KEYS)
                    .contains("01199");
        }
    }
}
