package dev.pharos.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.wire.internal.QueueMembership;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the turns that a member grants with a model of the queue. */
@Timeout(120)
@Tag("core")
final class AwaitTurnTest {
    private static final List<Bytes> WRITERS = List.of(Bytes.fromUtf8("write"));
    private static final List<Bytes> ALL = List.of(Bytes.fromUtf8("write"), Bytes.fromUtf8("read"));

    private static LocalCluster cluster;
    private static Client client;

    private final Random random = new Random(Campaigns.seed(5));
    private final List<Key> queue = new ArrayList<>();
    private int lastNumber;

    /** @param waits empty for a contender that waits on another member */
    private record Key(String name, long revision, boolean isWriter, List<CompletableFuture<?>> waits) {}

    @BeforeAll
    static void start(@TempDir Path folder) throws InterruptedException {
        cluster = LocalCluster.start(folder, "--unsafe-no-fsync");
        client = Client.connect(cluster.endpoint());
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    /** The longest queue is scanned by a worker, and a member does not remember the longest keys. */
    @ParameterizedTest
    @ValueSource(ints = {3, 30, 270})
    void a_turn_comes_exactly_when_no_older_key_is_left(int length) {
        String name = "queue" + length;
        while (queue.size() < length) {
            enter(name);
        }
        for (int step = 0; step < 300 || !queue.isEmpty(); step++) {
            if (queue.isEmpty() || (step < 300 && random.nextInt(3) == 0)) {
                enter(name);
            } else {
                change(name, queue.get(random.nextBoolean() ? 0 : random.nextInt(queue.size())));
            }
            check();
        }
    }

    @Test
    void turns_come_in_a_queue_with_a_very_long_name() {
        String name = "n".repeat(5000);
        Stream.of(1, 2, 3, 4).forEach(number -> enter(name));
        queue.forEach(key -> await(name, key, 1));
        while (!queue.isEmpty()) {
            check();
            leave(queue.get(0));
        }
    }

    /** "Aa" and "BB" have the same hash code, and so have all names that consist of equally many of them. */
    @Test
    void queues_whose_names_have_equal_hash_codes_are_separate() {
        Map<String, CompletableFuture<?>> turns = new LinkedHashMap<>();
        for (int i = 64; i < 128; i++) {
            String name = Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB");
            client.kv().put(name + "/write/first", "");
            String second = name + "/write/second";
            QueueMembership others = new QueueMembership(Bytes.fromUtf8(name), ALL);
            turns.put(
                    name,
                    InternalClients.recipeRpc(client)
                            .awaitTurn(
                                    others, second, client.kv().put(second, "").revision()));
        }
        for (String name : List.copyOf(turns.keySet())) {
            assertThat(turns.values()).noneMatch(CompletableFuture::isDone);
            client.kv().delete(name + "/write/first");
            turns.remove(name).join();
        }
    }

    private void enter(String name) {
        boolean isWriter = random.nextInt(3) > 0;
        String id = random.nextInt(1000) + "-" + ++lastNumber + (random.nextInt(20) == 0 ? "x".repeat(300) : "");
        String key = name + (isWriter ? "/write/" : "/read/") + id;
        queue.add(new Key(key, client.kv().put(key, "").revision(), isWriter, new ArrayList<>()));
        if (random.nextBoolean()) {
            await(name, queue.get(queue.size() - 1), random.nextInt(30) == 0 ? 20 : 1);
        }
    }

    private void await(String name, Key key, int times) {
        QueueMembership others = new QueueMembership(Bytes.fromUtf8(name), key.isWriter() ? ALL : WRITERS);
        for (int i = 0; i < times; i++) {
            key.waits().add(InternalClients.recipeRpc(client).awaitTurn(others, key.name(), key.revision()));
        }
    }

    private void change(String name, Key key) {
        switch (random.nextInt(8)) {
            case 0 -> await(name, key, 1);
            case 1 -> client.kv().put(key.name(), "changed");
            case 2 -> {
                key.waits().forEach(wait -> wait.cancel(false));
                key.waits().clear();
            }
            default -> leave(key);
        }
    }

    private void leave(Key key) {
        boolean wasBlocked = isBlocked(key);
        if (!wasBlocked && random.nextBoolean()) {
            assertThat(InternalClients.recipeRpc(client)
                            .release(List.of(key.name()), key.revision())
                            .join())
                    .isTrue();
        } else {
            client.kv().delete(key.name());
        }
        queue.remove(key);
        if (wasBlocked) {
            key.waits()
                    .forEach(wait ->
                            assertThatThrownBy(wait::join).hasMessageContaining("is no longer in the lock queue"));
        }
    }

    private boolean isBlocked(Key key) {
        return queue.stream()
                .anyMatch(other -> other.revision() < key.revision() && (key.isWriter() || other.isWriter()));
    }

    private void check() {
        for (Key key : queue) {
            if (isBlocked(key)) {
                assertThat(key.waits()).as(key.name()).noneMatch(CompletableFuture::isDone);
            } else {
                key.waits().forEach(CompletableFuture::join);
            }
        }
    }

    @Test
    void a_late_release_does_not_count_for_a_new_key_with_the_same_name() {
        long old = client.kv().put("reused/holder", "").revision();
        assertThat(InternalClients.recipeRpc(client)
                        .release(List.of("reused/holder"), old)
                        .join())
                .isTrue();
        client.kv().put("reused/holder", "");
        long waiter = client.kv().put("reused/waiter", "").revision();
        CompletableFuture<?> turn = InternalClients.recipeRpc(client)
                .awaitTurn(new QueueMembership(Bytes.fromUtf8("reused"), List.of()), "reused/waiter", waiter);

        assertThat(InternalClients.recipeRpc(client)
                        .release(List.of("reused/holder"), old)
                        .join())
                .isFalse();

        assertThat(client.kv().get("reused/holder")).isPresent();
        assertThat(turn).isNotDone();
    }
}
