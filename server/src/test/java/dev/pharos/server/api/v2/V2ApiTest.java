package dev.pharos.server.api.v2;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.server.api.v2.V2Client.Events;
import dev.pharos.server.api.v2.V2Client.Reply;
import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.blackbox.Program;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.selection.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** What the comparison with etcd doesn't cover: the documentation, limits, restarts, and our own differences. */
@Timeout(120)
@Isolated("a failpoint stops every disk of this JVM")
class V2ApiTest {

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    private LocalCluster cluster;

    private V2Client start(int members, String... flags) throws InterruptedException {
        cluster = LocalCluster.start(folder.resolve("data"), members, flags);
        return V2Client.at(cluster.leader().clientUrl());
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Tag("long")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses a POSIX shell")
    void the_curl_commands_of_the_guide_print_what_it_shows() throws Exception {
        Prerequisites.program("/usr/bin/curl");
        V2Client v2 = start(1);
        Await.until("the cluster version", () -> v2.get("/keys").index() == 3);
        List<String> guide = Files.readAllLines(Path.of("../docs/reference/v2.md"));
        int commands = 0;
        for (int line = 0; line < guide.size(); line++) {
            if (guide.get(line).startsWith("    $ curl ")) {
                String command = guide.get(line).substring(6).replace("127.0.0.1:2379", cluster.endpoint());
                String out = Program.run(folder, "sh", "-c", command).out();
                assertThat(withoutTime(out)).as(command).isEqualTo(withoutTime(guide.get(line + 1)));
                commands++;
            }
        }
        assertThat(commands).isGreaterThan(8);
    }

    private static String withoutTime(String json) {
        return json.strip().replaceAll("\"expiration\":\"[^\"]*\"(,\"ttl\":-?\\d+)?", "expiration");
    }

    @Test
    void a_stream_continues_from_the_history_and_hears_of_a_removed_parent() throws Exception {
        V2Client v2 = start(1);
        long first = v2.put("/keys/app/config/a", "value=1").index();
        v2.put("/keys/app/config/_hidden", "value=1");
        v2.put("/keys/app/config/a", "refresh=true&ttl=500");
        v2.put("/keys/app/con", "dir=true");
        v2.delete("/keys/app/con?dir=true");

        try (Events events = v2.watch("/keys/app/config?wait=true&recursive=true&stream=true&waitIndex=" + first)) {
            assertThat(events.nextChange()).isEqualTo("set /app/config/a");
            v2.put("/keys/app/config/large", "value=" + "v".repeat(100_000));
            assertThat(events.next().getAsJsonObject("node").get("value").getAsString())
                    .hasSize(100_000);
            v2.delete("/keys/app?recursive=true");
            assertThat(events.nextChange()).isEqualTo("delete /app");
            assertThat(v2.get("/stats/store").json().get("watchers").getAsInt()).isOne();
            cluster.member(0).stop();
            assertThat(events.next()).isNull();
        }
    }

    @Test
    void concurrent_reads_of_a_large_value_all_succeed() throws Exception {
        V2Client v2 = start(1);
        String value = "v".repeat(1_400_000);
        v2.put("/keys/large", "value=" + value);
        Callable<Boolean> read = () -> value.equals(v2.get("/keys/large")
                .json()
                .getAsJsonObject("node")
                .get("value")
                .getAsString());

        ExecutorService clients = Executors.newFixedThreadPool(16);
        try {
            for (Future<Boolean> isComplete : clients.invokeAll(Collections.nCopies(48, read))) {
                assertThat(isComplete.get()).isTrue();
            }
        } finally {
            clients.shutdownNow();
        }
    }

    @Test
    void a_watch_is_forgotten_when_its_client_disconnects() throws Exception {
        V2Client v2 = start(1);

        v2.watch("/keys/quiet?wait=true").close();

        Await.until(
                "the end of the watch",
                () -> v2.get("/stats/store").json().get("watchers").getAsInt() == 0);
    }

    @Test
    void a_listing_of_many_pages_is_complete_and_sorted() throws Exception {
        V2Client v2 = start(1);
        List<String> keys = IntStream.range(0, 120)
                .mapToObj(i -> "/d" + i / 40 + "/s" + i / 8 % 5 + "/k" + i % 8)
                .toList();
        keys.forEach(key -> v2.put("/keys" + key, "value=" + "v".repeat(9_000)).ok());

        List<String> listed = new ArrayList<>();
        collectKeys(v2.get("/keys?recursive=true").node(), listed);

        assertThat(listed).isEqualTo(keys);
    }

    private static void collectKeys(JsonObject node, List<String> keys) {
        if (node.has("nodes")) {
            node.getAsJsonArray("nodes").forEach(child -> collectKeys(child.getAsJsonObject(), keys));
        } else {
            keys.add(node.get("key").getAsString());
        }
    }

    @Test
    void requests_beyond_the_limits_are_rejected_and_no_path_leaves_the_keys() throws Exception {
        V2Client v2 = start(1, "--max-request-bytes=10000");

        assertThat(v2.put("/keys/k", "value=" + "v".repeat(11_000)).body()).contains("request is too large");
        assertThat(v2.put("/keys/k", "value=" + "v".repeat(31_000)).body())
                .contains("exceeds the limit of 30000 bytes");
        v2.put("/keys" + "/d".repeat(256), "").ok();
        assertThat(v2.put("/keys" + "/d".repeat(257), "").body()).contains("the key is too long");
        assertThat(v2.put("/keys/" + "k".repeat(4096), "").body()).contains("the key is too long");
        assertThat(v2.put("/keys/k", "ttl=18446744073709551615").body()).contains("\"expiration\":\"2262-");
        assertThat(v2.put("/keys//x/%2E%2E/%2E%2E/2/enabled", "value=true").body())
                .contains("\"key\":\"/2/enabled\"");
        assertThat(v2.get("/auth/enable").body()).isEqualTo("{\"enabled\":false}\n");
    }

    @Test
    void a_full_tree_rejects_new_values_but_not_deletes_and_refreshes() throws Exception {
        V2Client v2 = start(1, "--quota-backend-bytes=1000000");
        v2.put("/keys/session", "ttl=500").ok();
        Random random = new Random(1);
        byte[] noise = new byte[10_000];

        Await.until("the quota", () -> {
            random.nextBytes(noise);
            Reply reply = v2.call(
                    "POST", "/keys/big", "value=" + Base64.getUrlEncoder().encodeToString(noise));
            return reply.body().contains("database space exceeded");
        });

        v2.put("/keys/session", "refresh=true&ttl=500").ok();
        v2.delete("/keys/big?recursive=true").ok();
        String defragment = cluster.clientUrl() + "/v3/maintenance/defragment?";
        new V2Client(v2.http(), defragment, "").call("POST", "", "{}").ok();
        Await.until("space", () -> v2.put("/keys/k", "value=v").status() == 201);
    }

    @Test
    void pending_refreshes_count_with_the_size_of_the_values_that_they_rewrite() throws Exception {
        V2Client v2 = start(1);
        v2.put("/keys/big", "value=" + "v".repeat(1_400_000)).ok();
        Callable<String> refresh = () -> v2.put("/keys/big?noValueOnSuccess=true", "refresh=true&ttl=600")
                .body();
        ExecutorService threads = Executors.newCachedThreadPool();
        CompletableFuture<Void> diskResumes = new CompletableFuture<>();
        Failpoint.WAL_BEFORE_SYNC.enable(diskResumes::join);
        try {
            assertThat(threads.invokeAny(Collections.nCopies(100, refresh))).contains("the pending writes of");
        } finally {
            Failpoint.WAL_BEFORE_SYNC.disable();
            diskResumes.complete(null);
            threads.shutdownNow();
        }
    }

    @Test
    void without_the_flag_the_api_is_not_served() throws Exception {
        assertThat(start(1, "--enable-v2=false").get("/keys").body()).isEqualTo("404 page not found\n");
    }

    @Test
    @Tag("long")
    void members_are_changed_and_a_new_one_gets_the_tree_and_its_history_in_a_snapshot() throws Exception {
        String[] flags = {"--snapshot-count=5", "--snapshot-catchup-entries=1", "--strict-reconfig-check=false"};
        V2Client v2 = start(2, flags);
        long first = v2.put("/keys/dir/key", "value=1&ttl=5000").index();
        IntStream.range(0, 50).forEach(i -> v2.put("/keys/other", "value=" + i).ok());
        LocalServer added = cluster.newMember(folder.resolve("added"), flags);

        String member = "{'peerURLs':['" + added.peerUrl() + "']}";
        String id = v2.call("POST", "/members", "{'peerURLs':['http://127.0.0.1:1']}")
                .ok()
                .json()
                .get("id")
                .getAsString();
        assertThat(v2.put("/members/" + id, member).status()).isEqualTo(204);
        assertThat(v2.call("POST", "/members", member).status()).isEqualTo(409);
        assertThat(v2.call("POST", "/members", "{'peerURLs':['x']}").status()).isEqualTo(400);
        added.start();

        V2Client late = V2Client.at(added.clientUrl());
        for (String path : List.of("/keys?recursive=true&quorum=true", "/keys/dir/key?wait=true&waitIndex=" + first)) {
            assertThat(withoutTime(late.get(path).ok().body()))
                    .isEqualTo(withoutTime(v2.get(path).body()));
            assertThat(late.get(path).index()).isEqualTo(v2.get(path).index());
        }
        assertThat(v2.get("/machines").body().split(", ", -1)).hasSize(3).contains(added.clientUrl());
        JsonObject follower =
                v2.get("/stats/leader").json().getAsJsonObject("followers").getAsJsonObject(id);
        assertThat(follower.getAsJsonObject("counts").get("success").getAsLong())
                .isPositive();
        assertThat(late.get("/stats/leader").status()).isEqualTo(403);
        assertThat(v2.delete("/members/" + id).status()).isEqualTo(204);
        assertThat(v2.delete("/members/" + id).status()).isEqualTo(410);
    }
}
