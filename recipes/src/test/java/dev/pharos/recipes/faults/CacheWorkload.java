package dev.pharos.recipes.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.cache.CacheUpdate;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.cache.PrefixSnapshot;
import dev.pharos.wire.internal.CallHeaders;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Checks that a cache only moves forward, matches the store, and isn't older than its reported age. */
final class CacheWorkload implements Workload {
    private static final int KEYS = 20;

    private final List<CheckedCache> caches = new CopyOnWriteArrayList<>();

    /** The times at which writes were answered, by their revisions. */
    private final Map<Long, Long> answered = new ConcurrentHashMap<>();

    /** The cache was certainly at least as new as this at some time. */
    private record ReportedAge(long revision, long nanos) {}

    /** The cache of one program, and everything that it reported. */
    private final class CheckedCache implements WorkloadTask {
        private final Client client;
        private final PrefixCache cache;
        private final List<CacheUpdate> updates = new ArrayList<>();
        private final List<ReportedAge> reportedAges = new ArrayList<>();

        CheckedCache(Client client) {
            this.client = client;
            this.cache = PrefixCache.open(client, "copied/");
            cache.addListener(this::onUpdate);
        }

        private synchronized void onUpdate(CacheUpdate update) {
            updates.add(update);
            recordAge();
        }

        /**
         * Reads the age first, because the snapshot that is read after it can't be older. The age lacks the time that a
         * confirmation spent on the network.
         */
        private synchronized void recordAge() {
            long now = System.nanoTime();
            recordCurrentAt(
                    now - cache.age().plus(CallHeaders.MAX_CONFIRMATION_GAP).toNanos());
        }

        private synchronized void recordCurrentAt(long nanos) {
            if (cache.isReady()) {
                reportedAges.add(new ReportedAge(cache.snapshot().revision(), nanos));
            }
        }

        @Override
        public boolean round(Random random) {
            String key = "copied/" + random.nextInt(KEYS);
            recordAge();
            long revision = random.nextInt(3) == 0
                    ? client.kv().delete(key).revision()
                    : client.kv().put(key, Long.toString(random.nextLong())).revision();
            answered.put(revision, System.nanoTime());
            long requestedAt = System.nanoTime();
            cache.sync();
            recordCurrentAt(requestedAt);
            return true;
        }

        @Override
        public void close() {
            cache.close();
        }

        private synchronized void check(NavigableMap<Long, List<KeyValue>> states) {
            PrefixSnapshot last = updates.get(0).before();
            for (CacheUpdate update : updates) {
                assertThat(update.before()).as("updates without a gap").isSameAs(last);
                last = update.after();
                assertThat(last.revision())
                        .isGreaterThanOrEqualTo(update.before().revision());
                assertThat(List.copyOf(last.keyValues()))
                        .as("at revision %s", last.revision())
                        .isEqualTo(states.floorEntry(last.revision()).getValue());
                assertThat(result(update)).isEqualTo(List.copyOf(last.keyValues()));
            }
            for (ReportedAge reported : reportedAges) {
                long newest = answered.entrySet().stream()
                        .filter(write -> write.getValue() < reported.nanos() && states.containsKey(write.getKey()))
                        .mapToLong(Map.Entry::getKey)
                        .max()
                        .orElse(0);
                // Keys that were created and deleted again leave the contents unchanged.
                assertThat(states.tailMap(newest, true).values())
                        .as("revision %s is as new as reported, that is, as %s", reported.revision(), newest)
                        .contains(states.floorEntry(reported.revision()).getValue());
            }
        }
    }

    /** The state that results from applying the differences. */
    private static Collection<KeyValue> result(CacheUpdate update) {
        TreeMap<String, KeyValue> pairs = new TreeMap<>();
        update.before().keyValues().forEach(pair -> pairs.put(pair.key().toUtf8(), pair));
        update.changes().forEach(difference -> {
            difference.before().ifPresent(pair -> pairs.remove(pair.key().toUtf8()));
            difference.after().ifPresent(pair -> pairs.put(pair.key().toUtf8(), pair));
        });
        return List.copyOf(pairs.values());
    }

    @Override
    public WorkloadTask createTask(TestProgram program) {
        CheckedCache cache = new CheckedCache(program.client());
        caches.add(cache);
        return cache;
    }

    @Override
    public void check(StoreHistory chronicle) {
        TreeMap<Long, List<KeyValue>> states = new TreeMap<>();
        states.put(0L, List.of());
        chronicle.replay("copied/", (revision, before, after) -> states.put(revision, List.copyOf(after.values())));
        caches.forEach(cache -> cache.check(states));
    }
}
