package dev.pharos.server.api.locks;

import static dev.pharos.server.api.locks.ControlledKvClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ControlledKvClientTest {
    private final ControlledKvClient store = new ControlledKvClient();
    private final InMemoryKeyValues pairs = store.pairs();

    @Test
    void create_and_mod_revisions_are_tracked() {
        pairs.put("a", "1");
        pairs.put("a", "2");
        assertThat(pairs.get("a")).hasValueSatisfying(pair -> {
            assertThat(pair.getCreateRevision()).isEqualTo(2);
            assertThat(pair.getModRevision()).isEqualTo(3);
            assertThat(pair.getVersion()).isEqualTo(2);
        });
        pairs.delete("a");
        pairs.put("a", "3");
        assertThat(pairs.get("a").orElseThrow().getCreateRevision()).isEqualTo(5);
    }

    @Test
    void a_request_is_executed_before_its_response_arrives() {
        CompletableFuture<RangeResponse> response = store.range(
                        RangeRequest.newBuilder().setKey(bytes("a")).build())
                .toCompletableFuture();
        store.runRequests();
        pairs.put("a", "1");
        assertThat(response).isNotDone();
        store.runAll();
        assertThat(response.join().getKvsCount()).isZero();
    }

    @Test
    void a_watch_reports_past_events_and_compactions() {
        List<Event> told = new ArrayList<>();
        List<Long> ends = new ArrayList<>();
        LocalKvClient.Watcher watcher = new LocalKvClient.Watcher() {
            @Override
            public void onEvents(List<Event> events) {
                told.addAll(events);
            }

            @Override
            public void onCanceled(long compactRevision, String reason) {
                ends.add(compactRevision);
            }
        };
        pairs.put("a", "1");
        pairs.put("b", "1");
        pairs.delete("a");
        store.watch(KeyRange.single(Bytes.fromUtf8("a")), 2, watcher);
        store.runAll();
        assertThat(told).extracting(Event::getType).containsExactly(Event.EventType.PUT, Event.EventType.DELETE);
        pairs.compact();
        store.watch(KeyRange.single(Bytes.fromUtf8("a")), 2, watcher);
        store.runAll();
        assertThat(ends).containsExactly(4L);
    }
}
