package dev.pharos.recipes.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.internal.CallbackThreadPool;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.OwnServerTestBase;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class PrefixCacheTest extends OwnServerTestBase {
    private static List<String> values(PrefixSnapshot snapshot) {
        return snapshot.keyValues().stream().map(pair -> pair.value().toUtf8()).toList();
    }

    @Test
    void the_cache_has_the_current_keys_and_follows_changes() {
        client.kv().put("a/1", "x");
        client.kv().put("b", "y");
        try (PrefixCache cache = PrefixCache.open(client, "a/")) {
            assertThat(values(cache.ready().join())).containsExactly("x");
            client.kv().put("a/2", "z");
            assertThat(values(cache.sync())).containsExactly("x", "z");
            client.kv().delete("a/1");
            assertThat(cache.sync().get("a/1")).isEmpty();
            assertThat(cache.age()).isLessThan(Duration.ofSeconds(60));
        }
    }

    @Test
    void a_transaction_is_one_update() throws InterruptedException {
        try (PrefixCache cache = PrefixCache.open(client, "a/")) {
            cache.ready().join();
            BlockingQueue<CacheUpdate> updates = new LinkedBlockingQueue<>();
            cache.addListener(updates::add);
            assertThat(updates.take().after().size()).isZero();
            client.kv().commit(Txn.of(Put.of("a/1", "x"), Put.of("a/2", "y")));
            CacheUpdate update = updates.take();
            assertThat(update.before().size()).isZero();
            assertThat(values(update.after())).containsExactly("x", "y");
            assertThat(update.changes()).hasSize(2).allMatch(CacheUpdate.KeyDifference::isAddition);
            client.kv().delete("a/1");
            assertThat(updates.take().changes()).singleElement().matches(CacheUpdate.KeyDifference::isRemoval);
        }
    }

    @Test
    void every_snapshot_matches_the_store_at_its_revision() {
        Random random = new Random(7);
        List<PrefixSnapshot> seen = new ArrayList<>();
        try (PrefixCache cache = PrefixCache.open(client, "k")) {
            cache.ready().join();
            cache.addListener(update -> {
                synchronized (seen) {
                    seen.add(update.after());
                }
            });
            for (int i = 0; i < 300; i++) {
                String key = "k" + random.nextInt(20);
                if (random.nextInt(3) == 0) {
                    client.kv().delete(key);
                } else {
                    client.kv().put(key, "" + i);
                }
            }
            cache.sync();
        }
        synchronized (seen) {
            assertThat(seen).hasSizeGreaterThan(10);
            for (int i = 1; i < seen.size(); i += 7) {
                PrefixSnapshot snapshot = seen.get(i);
                assertThat(List.copyOf(snapshot.keyValues()))
                        .isEqualTo(client.kv()
                                .get(Get.prefix("k").atRevision(snapshot.revision()))
                                .keyValues());
            }
        }
    }

    /** Callback threads that can be paused. A check runs before each callback. */
    private static final class PausableExecutor implements Executor {
        private final Executor threads = CallbackThreadPool.create();
        private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);
        private volatile Runnable check = () -> {};

        @Override
        public void execute(Runnable task) {
            check.run();
            CompletableFuture<Void> start = resumed;
            threads.execute(() -> {
                start.join();
                task.run();
            });
        }
    }

    @Test
    void a_late_change_does_not_reset_the_age() {
        PausableExecutor threads = new PausableExecutor();
        List<Duration> tooYoung = new CopyOnWriteArrayList<>();
        try (Client slow = orders.builder()
                        .endpoints(List.of(cluster.endpoint()))
                        .callbackExecutor(threads)
                        .build();
                PrefixCache cache = PrefixCache.open(slow, "a/")) {
            cache.ready().join();
            threads.resumed = new CompletableFuture<>();
            client.kv().put("a/1", "x");
            client.kv().put("a/2", "y");
            long writtenAt = System.nanoTime();
            threads.check = () -> {
                long sinceWrite = System.nanoTime() - writtenAt;
                Duration age = cache.age();
                if (cache.get("a/2").isEmpty() && age.toNanos() < sinceWrite) {
                    tooYoung.add(age);
                }
            };
            threads.resumed.complete(null);
            cache.sync();
        }
        assertThat(tooYoung).isEmpty();
    }

    @Test
    void the_file_is_used_while_the_cluster_is_unreachable() throws InterruptedException {
        Path file = folder.resolve("cache");
        client.kv().put("a/1", "x");
        try (PrefixCache cache = PrefixCache.open(client, "a/", file)) {
            cache.ready().join();
        }
        cluster.member(0).stop();
        try (PrefixCache cache = PrefixCache.open(client, "a/", file)) {
            assertThat(values(cache.snapshot())).containsExactly("x");
            assertThat(cache.ready()).isNotDone();
            BlockingQueue<CacheUpdate> updates = new LinkedBlockingQueue<>();
            cache.addListener(updates::add);
            cluster.member(0).start();
            client.kv().put("a/2", "y");
            assertThat(values(cache.sync())).containsExactly("x", "y");
            assertThat(updates.stream().flatMap(update -> update.changes().stream()))
                    .as("an unchanged key from the file is reported once")
                    .filteredOn(difference ->
                            difference.after().orElseThrow().key().toUtf8().equals("a/1"))
                    .hasSize(1);
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses POSIX permissions or links")
    void only_its_owner_can_read_the_file_also_after_an_update() throws IOException {
        Path file = folder.resolve("cache");
        client.kv().put("a/1", "x");
        try (PrefixCache cache = PrefixCache.open(client, "a/", file)) {
            Await.until(() -> Files.exists(file));
            assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
            client.kv().put("a/2", "secret");
            cache.sync();
        }
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).contains("secret");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void a_damaged_file_is_ignored() throws IOException {
        Path file = folder.resolve("cache");
        client.kv().put("a/1", "x");
        try (PrefixCache cache = PrefixCache.open(client, "a/", file)) {
            cache.ready().join();
        }
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2]++;
        Files.write(file, bytes);
        cluster.member(0).stop();
        try (PrefixCache cache = PrefixCache.open(client, "a/", file)) {
            assertThat(cache.snapshot().size()).isZero();
        }
    }

    @Test
    void the_file_of_a_quiet_prefix_records_that_it_is_still_current(@TempDir Path directory) {
        CacheFile file = new CacheFile(directory.resolve("cache"), client);
        Instant later = Instant.now().plus(Duration.ofMinutes(6)).truncatedTo(ChronoUnit.MILLIS);

        file.refresh(() -> new CacheFile.SavedSnapshot(PrefixSnapshot.EMPTY, Instant.now()));
        file.refresh(() -> new CacheFile.SavedSnapshot(PrefixSnapshot.EMPTY, later));

        Await.until(() -> file.load().isPresent());
        assertThat(file.load().orElseThrow().at()).isEqualTo(later);
    }

    @Test
    void a_refill_revives_no_key_that_was_deleted_after_its_revision() {
        for (int i = 100; i < 250; i++) {
            client.kv().put("a/" + i, "old");
        }
        // The first page of the refill has 100 keys, and fixes the revision of the second.
        LateAdmission admission = new LateAdmission(() -> {
            client.kv().delete("a/249");
            client.kv().get("a/249");
        });

        try (PrefixCache cache = PrefixCache.openBounded(client, "a/", Optional.empty(), admission)) {
            Await.until(() -> cache.get("a/248").isPresent());

            assertThat(cache.sync().keyValues()).hasSize(149);
        }
    }

    @Test
    void a_refill_advances_the_revision_to_that_of_its_pairs() {
        try (PrefixCache cache = PrefixCache.openBounded(client, "a/", Optional.empty(), new LateAdmission(() -> {}))) {
            cache.ready().join();
            long revision = client.kv().put("a/omitted", "").revision();

            Await.until(() -> cache.get("a/omitted").isPresent());

            assertThat(cache.snapshot().revision()).isGreaterThanOrEqualTo(revision);
        }
    }

    /** Has no room until the first refill. */
    private static final class LateAdmission implements InternalCaches.Admission {
        private final Set<Bytes> keys = new HashSet<>();
        private final Runnable onFirstKey;
        private boolean hasRoom;

        LateAdmission(Runnable onFirstKey) {
            this.onFirstKey = onFirstKey;
        }

        @Override
        public void onRefillStarted() {
            hasRoom = true;
        }

        @Override
        public void add(KeyValue pair) {
            if (hasRoom && keys.add(pair.key()) && keys.size() == 1) {
                onFirstKey.run();
            }
        }

        @Override
        public void remove(Bytes key) {
            keys.remove(key);
        }

        @Override
        public boolean has(Bytes key) {
            return keys.contains(key);
        }

        @Override
        public boolean isTruncated() {
            return !hasRoom;
        }

        @Override
        public void clear() {
            keys.clear();
        }

        @Override
        public List<Bytes> takeEvicted() {
            return List.of();
        }

        @Override
        public long maxRevisionBytes() {
            return 1 << 20;
        }

        @Override
        public void onEviction(Runnable listener) {}

        @Override
        public void onLoaded() {}
    }
}
