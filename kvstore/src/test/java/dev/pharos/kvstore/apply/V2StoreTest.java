package dev.pharos.kvstore.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.v2store.V2Event;
import dev.pharos.kvstore.v2store.V2Exception;
import dev.pharos.kvstore.v2store.V2History;
import dev.pharos.kvstore.v2store.V2Listing;
import dev.pharos.kvstore.v2store.V2Listing.Scope;
import dev.pharos.kvstore.v2store.V2Node;
import dev.pharos.kvstore.v2store.V2Path;
import dev.pharos.kvstore.v2store.V2SnapshotReader;
import dev.pharos.kvstore.v2store.V2SnapshotWriter;
import dev.pharos.kvstore.v2store.V2Store;
import dev.pharos.raft.model.MembershipChange.StepKind;
import dev.pharos.wire.proto.etcdserverpb.ApplyLimits;
import dev.pharos.wire.proto.etcdserverpb.Request;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the v2 tree is stored. What each request does is compared with a real etcd in the module {@code server}. */
class V2StoreTest {
    private static final long TIME = 1_800_000_000_000_000_000L;

    @TempDir
    private Path home;

    private MachineUnderTest machine;

    @BeforeEach
    void open() {
        machine = MachineUnderTest.founded(home.resolve("one"));
    }

    @AfterEach
    void close() {
        machine.close();
    }

    private V2Store store() {
        return machine.parts().v2();
    }

    private static Request.Builder request(String method, String key) {
        return Request.newBuilder().setMethod(method).setPath("/1" + key);
    }

    private static Request.Builder sync(long time) {
        return Request.newBuilder().setMethod("SYNC").setTime(time);
    }

    private void apply(Request.Builder... requests) {
        machine.applyV2(List.of(requests));
    }

    private void putKeys(String prefix, int count, long firstExpiration) {
        machine.applyV2(IntStream.range(0, count)
                .mapToObj(i -> request("PUT", prefix + i).setExpiration(firstExpiration + i))
                .toList());
    }

    private static List<V2Node> nodes(V2Store store) {
        List<V2Node> nodes = new ArrayList<>();
        try (V2Listing listing = store.list(V2Path.KEYS, Scope.ALL)) {
            while (!listing.isComplete()) {
                nodes.addAll(listing.nextPage(1000));
            }
        }
        return nodes;
    }

    private List<String> keys() {
        return nodes(store()).stream()
                .map(node -> node.path().toKey().toStringUtf8())
                .toList();
    }

    private void applyRandomBatches(Random random, int batches) {
        for (int batch = 0; batch < batches; batch++) {
            machine.applyV2(Stream.generate(() -> randomRequest(random))
                    .limit(1 + random.nextInt(30))
                    .toList());
        }
    }

    private static Request.Builder randomRequest(Random random) {
        StringBuilder key = new StringBuilder();
        for (int depth = random.nextInt(3); depth >= 0; depth--) {
            key.append(List.of("/a", "/a.", "/a0", "/_\0").get(random.nextInt(4)));
        }
        Request.Builder write = request(random.nextInt(8) == 0 ? "POST" : "PUT", key.toString())
                .setDir(random.nextInt(4) == 0)
                .setExpiration(random.nextBoolean() ? 0 : TIME + random.nextInt(1000));
        return switch (random.nextInt(12)) {
            case 0 -> request("DELETE", key.toString()).setRecursive(true);
            case 1, 2 -> request("DELETE", key.toString()).setDir(random.nextBoolean());
            case 3 -> sync(TIME + random.nextInt(500));
            case 4, 5 -> write.setPrevExist(true).setRefresh(random.nextBoolean());
            default -> write.setVal("value " + random.nextInt(100));
        };
    }

    @Test
    void the_tree_depends_neither_on_the_batches_nor_on_crashes() {
        Random random = new Random(1);
        try (MachineUnderTest other = new MachineUnderTest(home.resolve("other"))) {
            applyRandomBatches(random, 100);
            machine.flush();
            applyRandomBatches(random, 100);
            other.replay(machine);
            machine.crash();

            assertThat(nodes(store()))
                    .isNotEmpty()
                    .isEqualTo(nodes(other.parts().v2()));
            assertThat(store().history().index())
                    .isGreaterThan(1000)
                    .isEqualTo(other.parts().v2().history().index());
        }
    }

    @Test
    void a_large_directory_is_removed_without_touching_its_neighbours_or_its_successor() {
        putKeys("/big/", 3000, TIME);
        apply(request("PUT", "/big."), request("PUT", "/big0"));

        apply(
                request("DELETE", "/big").setRecursive(true),
                request("PUT", "/big/7").setPrevExist(false),
                request("PUT", "/big/8").setPrevExist(true));
        long index = store().history().index();
        apply(sync(TIME + 3000));

        assertThat(keys()).containsExactly("/big", "/big/7", "/big.", "/big0");
        assertThat(store().history().index()).isEqualTo(index);
        assertThat(store().mayHaveExpiredNodes(TIME + 5000)).isFalse();
    }

    @Test
    void keys_in_an_expired_directory_do_not_expire_again() {
        putKeys("/big/", 1500, TIME + 1);
        apply(request("PUT", "/big").setPrevExist(true).setExpiration(TIME));
        long index = store().history().index();

        apply(sync(TIME + 2000));

        assertThat(keys()).isEmpty();
        assertThat(store().history().index()).isEqualTo(index + 1);
    }

    @Test
    void many_keys_that_are_due_expire_in_several_entries_also_after_a_restart() {
        putKeys("/k", 1200, TIME);
        machine.restart();
        List<Integer> remaining = new ArrayList<>();

        while (store().mayHaveExpiredNodes(TIME + 5000)) {
            apply(sync(store().nextCutoff(TIME + 5000)));
            remaining.add(keys().size());
        }

        assertThat(remaining).containsExactly(700, 200, 0);
    }

    @Test
    void an_expiry_leaves_the_nodes_beyond_its_limit_to_the_next_one() {
        for (int i = 0; i < 5; i++) {
            apply(request("PUT", "/k" + i).setVal("v".repeat(1000)).setExpiration(TIME));
        }
        Request.Builder limited = sync(TIME)
                .setLimits(ApplyLimits.newBuilder()
                        .setMembership(MachineUnderTest.MEMBER)
                        .setChangedBytes(2500));

        apply(limited);
        assertThat(keys()).containsExactly("/k3", "/k4");
        assertThat(machine.machine().requiresSnapshotForNewMembers()).isTrue();
        apply(limited);
        assertThat(keys()).isEmpty();
    }

    @Test
    void an_entry_that_expires_many_directories_stages_few_rows() {
        machine.applyV2(IntStream.range(0, 200)
                .boxed()
                .flatMap(i -> Stream.of(
                        request("PUT", "/d" + i + "/long-name".repeat(100)),
                        request("PUT", "/d" + i).setPrevExist(true).setExpiration(TIME + i)))
                .toList());

        store().apply(sync(TIME + 200).build(), Long.MAX_VALUE);

        assertThat(machine.store().stagedBytes()).isLessThan(1 << 20);
        machine.begin();
        assertThat(keys()).isEmpty();
    }

    @Test
    @Tag("long")
    void large_values_shorten_the_history_on_disk_and_in_the_json_for_etcd() {
        String value = "v".repeat(1 << 20);
        IntStream.range(0, 40).forEach(i -> apply(request("PUT", "/k").setVal(value)));
        machine.restart();
        long last = store().history().index();

        store().history().requireAvailable(last - 30);
        assertThatThrownBy(() -> store().history().requireAvailable(last - 31)).isInstanceOf(V2Exception.class);
        assertThat(machine.rows().keySet().stream().filter(key -> key.startsWith("V2/68")))
                .hasSize(31);
        byte[] json = V2SnapshotWriter.json(
                machine.backend(), machine.parts().cluster().state(), 6 << 20);
        assertThat(withoutTtls(json).substring(json.length - 200)).contains("\"StartIndex\":" + (last - 1) + ",");
    }

    @Test
    void a_key_that_was_read_is_not_returned_after_it_or_its_directory_has_changed() {
        V2Path key = V2Path.KEYS.resolve("dir/key");
        for (String value : List.of("one", "two")) {
            apply(request("PUT", "/dir/key").setVal(value));
            assertThat(store().get(key).node().value().toStringUtf8()).isEqualTo(value);
        }
        apply(request("PUT", "/other"));
        assertThat(store().get(key).index()).isEqualTo(store().history().index());

        apply(request("DELETE", "/dir").setRecursive(true));

        assertThatThrownBy(() -> store().get(key)).isInstanceOf(V2Exception.class);
    }

    @Test
    void readers_do_not_see_a_write_before_its_batch_is_published() {
        V2Path key = V2Path.KEYS.resolve("key");
        apply(request("PUT", "/key").setVal("first"), request("PUT", "/key").setVal("second"));

        store().apply(request("PUT", "/key").setVal("third").build(), Long.MAX_VALUE);

        assertThat(store().get(key).node().value().toStringUtf8()).isEqualTo("second");
        machine.begin();
        assertThat(store().get(key).node().value().toStringUtf8()).isEqualTo("third");
    }

    @Test
    void cached_keys_agree_with_the_rows_while_another_thread_reads_them() throws Exception {
        List<V2Path> paths = Stream.of("a", "a0", "a/a", "a/a0", "a./a", "a/a/a")
                .map(V2Path.KEYS::resolve)
                .toList();
        V2Store store = store();
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
            while (!isDone.get()) {
                paths.forEach(path -> read(store, path));
            }
        });
        try {
            Random random = new Random(2);
            for (int batch = 0; batch < 500; batch++) {
                applyRandomBatches(random, 1);
                paths.forEach(path -> assertThat(read(store, path)).isEqualTo(store.find(path)));
            }
        } finally {
            isDone.set(true);
            reader.get();
        }
    }

    private static Optional<V2Node> read(V2Store store, V2Path path) {
        try {
            return Optional.of(store.get(path).node());
        } catch (V2Exception missing) {
            return Optional.empty();
        }
    }

    @Test
    void the_last_thousand_changes_can_be_watched_after_a_restart() {
        putKeys("/k", 1100, TIME);
        machine.restart();
        V2History history = store().history();
        long oldest = store().history().index() - 999;

        history.requireAvailable(oldest);
        V2Event event = history.poll(new V2History.Watch(V2Path.KEYS, Scope.DESCENDANTS, oldest, () -> {}))
                .orElseThrow();

        assertThat(event.node().path().name()).isEqualTo("k100");
        assertThatThrownBy(() -> history.requireAvailable(oldest - 1)).isInstanceOf(V2Exception.class);
    }

    @Test
    void a_waiting_watch_outlasts_the_history_but_one_that_does_not_read_loses_it() {
        AtomicInteger wakeUps = new AtomicInteger();
        V2History history = store().history();
        var waiting = new V2History.Watch(V2Path.KEYS.resolve("quiet"), Scope.CHILDREN, 2, wakeUps::incrementAndGet);
        var slow = new V2History.Watch(V2Path.KEYS, Scope.DESCENDANTS, 2, () -> {});
        assertThat(history.poll(waiting)).isEmpty();

        machine.applyV2(Stream.generate(() -> request("PUT", "/busy").setVal("v".repeat(1500)))
                .limit(2000)
                .toList());
        apply(request("PUT", "/quiet").setVal("first"), request("PUT", "/quiet"));

        assertThat(wakeUps).hasValue(1);
        assertThat(history.poll(waiting).orElseThrow().node().value().toStringUtf8())
                .isEqualTo("first");
        assertThatThrownBy(() -> history.poll(slow)).isInstanceOf(V2Exception.class);
    }

    @Test
    void the_json_for_etcd_is_read_back_without_a_loss_and_has_a_limit() {
        applyRandomBatches(new Random(2), 200);
        ClusterState cluster = machine.parts().cluster().state();
        byte[] json = V2SnapshotWriter.json(machine.backend(), cluster, 1 << 20);

        try (Backend copy = Backend.open(home.resolve("copy"), new BackendOptions(4 << 20, 4 << 20, 2))) {
            V2SnapshotReader.read(json, copy);

            assertThat(withoutTtls(V2SnapshotWriter.json(copy, cluster, 1 << 20)))
                    .isEqualTo(withoutTtls(json));
        }
        assertThatThrownBy(() -> V2SnapshotWriter.json(machine.backend(), cluster, 5000))
                .hasMessageContaining("PHAROS_HEAP");
    }

    /** The JSON has the times of events only as TTLs, in whole seconds. */
    private static String withoutTtls(byte[] json) {
        return new String(json, StandardCharsets.UTF_8).replaceAll("\"ttl\":-?\\d+", "ttl");
    }

    /** A member that joins etcd 3.6 by a snapshot knows nothing of the earlier changes of members. */
    @Test
    void before_the_first_write_the_index_follows_from_the_members_alone() {
        String moved = MemberJson.write(ClusterMember.voter(MachineUnderTest.MEMBER, List.of("http://other:2380")));
        apply(Request.newBuilder().setMethod("PUT").setPath("/0/version").setVal("3.6.0"));
        long index = store().history().index();

        machine.change(StepKind.UPDATE, MachineUnderTest.MEMBER, moved);
        assertThat(store().history().index()).isEqualTo(index);

        apply(request("PUT", "/k"));
        machine.change(StepKind.UPDATE, MachineUnderTest.MEMBER, moved.replace("other", "third"));
        assertThat(store().history().index()).isEqualTo(index + 2);
    }
}
