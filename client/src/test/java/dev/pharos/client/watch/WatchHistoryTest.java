package dev.pharos.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.ClientTestBase;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.TestServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the events of watches with the actual history while connections break and revisions are compacted. */
@EveryServer
@Timeout(120)
@Tag("long")
@Tag("core")
final class WatchHistoryTest extends ClientTestBase {
    private static final int STEPS = 400;

    /** Large enough to fill the buffer of a slow listener. */
    private static final String PADDING = "x".repeat(20_000);

    /** The state at each revision, and the events that led to it. */
    private final NavigableMap<Long, Map<String, String>> states = new TreeMap<>();

    private final NavigableMap<Long, List<String>> events = new TreeMap<>();

    WatchHistoryTest(TestServer server) {
        super(server);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void delivered_events_match_the_history(long seed) throws InterruptedException {
        Random random = new Random(seed);
        states.put(kv.delete(Delete.prefix("k")).revision(), Map.of());
        RecordingListener fast = new RecordingListener();
        RecordingListener slow = new RecordingListener();
        Semaphore permits = new Semaphore(0);
        try (FaultInjectingProxy proxy = FaultInjectingProxy.forServer(server.endpoint());
                Client proxiedClient = Client.connect(proxy.endpoint())) {
            proxiedClient.watchAsync(WatchOptions.prefix("k").withInitialState(), fast);
            proxiedClient.watchAsync(WatchOptions.prefix("k").withInitialState(), batch -> {
                permits.acquireUninterruptibly();
                slow.onEvents(batch);
            });
            for (int step = 0; step < STEPS; step++) {
                write(random);
                disturb(random, proxy);
                permits.release(random.nextInt(40) == 0 ? 5 : 0);
            }
            proxy.heal();
            permits.release(STEPS * 2);
            write(Map.of("k/end", "1"));
            fast.await(state -> state.containsKey("k/end"));
            slow.await(state -> state.containsKey("k/end"));
        }
        check(fast.drain());
        check(slow.drain());
    }

    private void disturb(Random random, FaultInjectingProxy proxy) {
        switch (random.nextInt(60)) {
            case 0, 1 -> proxy.breakConnections();
            case 2 -> proxy.block();
            case 3, 4, 5 -> proxy.heal();
            case 6, 7 -> kv.compact(kv.put("another", "").revision());
            default -> {}
        }
    }

    private void write(Random random) {
        Map<String, String> changes = new TreeMap<>();
        for (int keys = random.nextInt(3); keys >= 0; keys--) {
            String value = random.nextLong() + (random.nextInt(4) == 0 ? PADDING : "");
            changes.put("k/" + random.nextInt(8), random.nextInt(3) == 0 ? "" : value);
        }
        write(changes);
    }

    /** Writes all keys in one transaction; an empty value deletes the key. */
    private void write(Map<String, String> changes) {
        List<Operation> operations = new ArrayList<>();
        Map<String, String> state = new TreeMap<>(states.lastEntry().getValue());
        List<String> newEvents = new ArrayList<>();
        changes.forEach((key, value) -> {
            operations.add(value.isEmpty() ? Delete.key(key) : Put.of(key, value));
            if (!value.isEmpty()) {
                state.put(key, value);
                newEvents.add("+" + key + "=" + value);
            } else if (state.remove(key) != null) {
                newEvents.add("-" + key);
            }
        });
        long revision = kv.commit(Txn.of(operations.toArray(new Operation[0]))).revision();
        if (!newEvents.isEmpty()) {
            states.put(revision, state);
            events.put(revision, newEvents);
        }
    }

    private void check(List<WatchBatch> batches) {
        assertThat(batches.get(0).origin()).isEqualTo(Origin.SNAPSHOT);
        Map<String, String> state = new TreeMap<>();
        long previous = 0;
        for (WatchBatch batch : batches) {
            RecordingListener.apply(batch, state);
            assertThat(state).isEqualTo(states.floorEntry(batch.revision()).getValue());
            if (batch.origin() == Origin.EVENTS) {
                assertThat(RecordingListener.texts(batch))
                        .containsExactlyElementsOf(
                                events.subMap(previous, false, batch.revision(), true).values().stream()
                                        .flatMap(List::stream)
                                        .toList());
            }
            previous = batch.revision();
        }
    }
}
