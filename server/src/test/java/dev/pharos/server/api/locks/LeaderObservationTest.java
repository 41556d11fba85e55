package dev.pharos.server.api.locks;

import static dev.pharos.server.api.locks.ControlledKvClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.api.locks.LeaderObservation.LeaderObserver;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.v3electionpb.LeaderResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderObservationTest {
    private final ControlledKvClient store = new ControlledKvClient();
    private final InMemoryKeyValues pairs = store.pairs();
    private final RecordingLeaderObserver observer = new RecordingLeaderObserver();
    private final LeaderObservation observation =
            new LeaderObservation(store, new LockQueueKeys(bytes("chair")), observer);

    @Test
    void the_leader_and_its_proclaimed_values_are_observed() {
        pairs.put("chair/1", "a");
        pairs.put("chair/2", "b");
        start();
        pairs.put("chair/1", "c");
        pairs.put("chair/2", "not the leader's");
        pairs.put("chair/1", "d");
        store.runAll();
        assertThat(observer.values()).containsExactly("a", "c", "d");
        assertThat(observer.received.get(1).getHeader())
                .isEqualTo(pairs.header().toBuilder()
                        .setRevision(observer.received.get(1).getKv().getModRevision())
                        .build());
    }

    @Test
    void an_observation_waits_for_the_first_leader() {
        start();
        pairs.put("chairman", "x");
        store.runAll();
        assertThat(observer.received).isEmpty();
        pairs.put("chair/1", "a");
        pairs.put("chair/1", "b");
        store.runAll();
        assertThat(observer.values()).containsExactly("a", "b");
    }

    @Test
    void an_observation_continues_with_the_next_leader() {
        pairs.put("chair/1", "a");
        pairs.put("chair/2", "b");
        start();
        pairs.delete("chair/1");
        store.runAll();
        pairs.delete("chair/2");
        store.runAll();
        pairs.put("chair/3", "c");
        store.runAll();
        assertThat(observer.values()).containsExactly("a", "b", "c");
        assertThat(store.openWatches()).isEqualTo(1);
    }

    @Test
    void a_compaction_causes_a_new_read() {
        pairs.put("chair/1", "a");
        start();
        pairs.put("chair/1", "unseen");
        pairs.put("chair/1", "b");
        pairs.put("other", "x");
        pairs.compact();
        store.runAll();
        pairs.put("chair/1", "c");
        store.runAll();
        assertThat(observer.values()).containsExactly("a", "b", "c");
    }

    @Test
    void a_slow_observer_misses_no_value() {
        observer.ready = false;
        pairs.put("chair/1", "0");
        start();
        for (int i = 1; i <= 1000; i++) {
            pairs.put("chair/1", "" + i);
            store.runAll();
        }
        assertThat(observer.received).isEmpty();
        assertThat(store.openWatches()).isZero();
        observer.ready = true;
        observation.resume();
        store.runAll();
        assertThat(observer.values()).hasSize(1001).startsWith("0", "1", "2").endsWith("999", "1000");
    }

    @Test
    void a_closed_observation_ends_silently() {
        pairs.put("chair/1", "a");
        start();
        observation.close();
        pairs.put("chair/1", "b");
        store.runAll();
        assertThat(observer.values()).containsExactly("a");
        assertThat(observer.failure).isNull();
        assertThat(store.openWatches()).isZero();
    }

    @Test
    void an_observation_fails_with_the_store() {
        store.failNext(EtcdError.NO_LEADER.toException());
        start();
        assertThat(observer.failure).hasMessageContaining(EtcdError.NO_LEADER.message());
    }

    @Test
    void an_observation_fails_when_its_watch_is_canceled() {
        start();
        store.cancelWatches("etcdserver: permission denied");
        store.runAll();
        assertThat(observer.failure).hasMessageContaining("permission denied");
        assertThat(store.openWatches()).isZero();
    }

    /** With any order of events, leaders arrive in the order of their keys and values in the order of their puts. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void revisions_never_decrease_and_the_last_value_is_the_current_leaders(long seed) {
        Random random = new Random(seed);
        observation.start();
        for (int step = 0; step < 3000; step++) {
            String key = "chair/" + random.nextInt(4);
            switch (random.nextInt(12)) {
                case 0 -> pairs.put(key, "" + step);
                case 1 -> pairs.delete(key);
                case 2 -> {
                    if (random.nextInt(10) == 0) {
                        pairs.compact();
                    }
                }
                case 3 -> {
                    observer.ready = random.nextBoolean();
                    observation.resume();
                }
                default -> store.step(random);
            }
        }
        pairs.put("chair/last", "last");
        observer.ready = true;
        observation.resume();
        store.runAll();
        for (int i = 1; i < observer.received.size(); i++) {
            LeaderResponse before = observer.received.get(i - 1);
            LeaderResponse after = observer.received.get(i);
            assertThat(after.getHeader().getRevision())
                    .isGreaterThanOrEqualTo(before.getHeader().getRevision());
            assertThat(after.getKv().getCreateRevision())
                    .isGreaterThanOrEqualTo(before.getKv().getCreateRevision());
        }
        String leader = pairs.keys().stream()
                .min((one, other) -> Long.compare(createRevision(one), createRevision(other)))
                .orElseThrow();
        assertThat(observer.received.get(observer.received.size() - 1).getKv())
                .isEqualTo(pairs.get(leader).orElseThrow());
        assertThat(observer.failure).isNull();
    }

    private long createRevision(String key) {
        return pairs.get(key).orElseThrow().getCreateRevision();
    }

    private void start() {
        observation.start();
        store.runAll();
    }

    private static final class RecordingLeaderObserver implements LeaderObserver {
        private final List<LeaderResponse> received = new ArrayList<>();
        private boolean ready = true;
        private Throwable failure;

        List<String> values() {
            return received.stream()
                    .map(one -> one.getKv().getValue().toStringUtf8())
                    .toList();
        }

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public void onLeader(LeaderResponse leader) {
            received.add(leader);
        }

        @Override
        public void onError(Throwable reason) {
            failure = reason;
        }
    }
}
