package dev.pharos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.watch.InternalWatchers;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.v3lockpb.LockRequest;
import dev.pharos.wire.proto.v3lockpb.UnlockRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code pharos quota} and {@code pharos top} with three members and users. Each test has its own of both. */
@Timeout(120)
final class QuotaCommandsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private static Path folder;

    private static OperatedCluster site;

    @BeforeAll
    static void start() throws Exception {
        site = new OperatedCluster(folder, 3).withUsers();
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    /** Sets a quota, and waits until all members have it. */
    private static void limit(String words) throws InterruptedException {
        site.succeed("quota set " + words);
        for (int member = 1; member <= 3; member++) {
            // The second write is applied after the listeners of the first have run.
            site.connect("root", member).kv().put("barrier", "");
        }
    }

    @Test
    void a_prefix_keeps_its_keys_and_bytes_even_against_a_burst() throws Exception {
        Client client = site.connect("root", 1);
        limit("prefix a/ --keys 5 --bytes 2KiB");

        List<CompletableFuture<?>> burst = IntStream.range(0, 50)
                .<CompletableFuture<?>>mapToObj(i -> client.kv().async().put(Put.of("a/" + i, "v")))
                .toList();
        burst.forEach(put -> put.exceptionally(rejected -> null).join());
        assertThat(client.kv().get(Get.prefix("a/")).count()).isBetween(1L, 5L);

        client.kv().delete(Delete.prefix("a/"));
        IntStream.range(0, 5).forEach(i -> client.kv().put("a/" + i, "v"));
        Txn nested = Txn.when(Compare.absent("a/0")).otherwise(Txn.of(Put.of("b", ""), Put.of("a/new", "")));
        assertThatThrownBy(() -> client.kv().commit(nested))
                .hasMessageContaining("quota exceeded: prefix \"a/\" has a limit of 5 for keys");
        assertThatThrownBy(() -> client.kv().put("a/0", "v".repeat(2048))).hasMessageContaining("2048 for bytes");
        assertThat(site.succeed("quota list")).containsPattern("prefix +a/ +\\d+B/2KiB +5/5 ");

        limit("prefix a/ --keys none --bytes 1");
        client.kv().put("a/0", "w");
        client.kv().delete(Delete.key("a/1"));
        assertThatThrownBy(() -> client.kv().put("a/0", "ww")).hasMessageContaining("1 for bytes");
        site.succeed("quota remove prefix a/");
        Await.until(() -> catchThrowable(() -> client.kv().put("a/0", "ww")) == null);
    }

    @Test
    void long_keys_exhaust_the_key_memory_of_a_quota_before_its_bytes() throws Exception {
        Client client = site.connect("root", 1);
        limit("prefix long/ --bytes 1MiB --key-memory 64KiB");
        String name = "long/" + "k".repeat(10_000);
        IntStream.range(0, 3).forEach(i -> client.kv().put(name + i, "v"));

        assertThatThrownBy(() -> client.kv().put(name + 3, "v")).hasMessageContaining("65536 for bytes of key memory");
        assertThat(site.succeed("quota list")).containsPattern("prefix +long/ .* 5\\d\\S*KiB/64KiB");
        client.kv().put(Put.of(name + 0, "attached").withLease(client.leases().grant(HOUR)));
        client.kv().delete(Delete.key(name + 1));
        client.kv().put(name + 3, "v");
    }

    @Test
    void the_leases_of_a_user_count_on_all_members_and_after_a_restart() throws Exception {
        site.addUser("leaky", "leaky/");
        limit("user leaky --leases 2");
        Client first = site.connect("leaky", 1);
        long lease = first.leases().grant(HOUR);
        site.connect("leaky", 2).leases().grant(HOUR);
        site.member(3).stop();
        site.member(3).start();

        Client third = site.connect("leaky", 3);
        assertThatThrownBy(() -> third.leases().grant(HOUR))
                .hasMessageContaining("user \"leaky\" has a limit of 2 for leases");
        site.connect("root", 3).leases().grant(HOUR);
        third.leases().revoke(lease);
        long used = third.leases().grant(HOUR);
        assertThat(row("users", "leaky").get("leases").getAsInt()).isEqualTo(2);

        third.kv().put(Put.of("leaky/used", "").withLease(used));
        first.kv().get("leaky/used");
        assertThat(site.succeed("quota clean user leaky --yes")).isEqualTo("Revoked 1 lease.\n");
        assertThat(first.leases().find(used)).isPresent();
        ProgramResult unreachable = site.run(
                "quota clean user leaky --yes --command-timeout 100ms --endpoints 127.0.0.1:" + FreePort.next());
        assertThat(unreachable.err()).contains("some leases may remain");
        assertThat(unreachable.status()).isOne();
    }

    @Test
    void a_cleanup_fails_while_the_client_keeps_leaking() throws Exception {
        site.addUser("busy", "busy/");
        Client busy = site.connect("busy", 1);
        AtomicBoolean isLeaking = new AtomicBoolean(true);
        CompletableFuture<Void> leak = CompletableFuture.runAsync(() -> {
            while (isLeaking.get()) {
                busy.leases().grant(HOUR);
            }
        });
        try {
            // A cleanup succeeds if it happens to fit between two grants.
            Await.until(() -> {
                ProgramResult result = site.run("quota clean user busy --yes");
                return result.status() == 1 && result.err().contains("is still creating leases without keys");
            });
        } finally {
            isLeaking.set(false);
            leak.join();
        }
    }

    @Test
    void the_cleanup_of_an_address_needs_all_members() throws Exception {
        String clean = "quota clean address 10.0.0.9 --yes";
        site.succeed(clean);

        ProgramResult partial =
                site.run(clean + " --endpoints " + site.member(1).endpoint());

        assertThat(partial.status()).isOne();
        assertThat(partial.err()).contains("list all members in --endpoints");
    }

    @Test
    void a_drain_of_the_site_says_how_far_it_got_before_a_quota_stopped_it() throws Exception {
        site.succeed("services settings first export=true");
        site.succeed("services settings second export=true");
        limit("prefix discovery/second/ --bytes 1");

        ProgramResult drain = site.run("sites drain --wait 0s");

        assertThat(drain.status()).isOne();
        assertThat(drain.err()).contains("only 1 of 2 services were changed", "quota exceeded");
        assertThat(site.succeed("sites undrain")).isEqualTo("Undrained: first\n");
    }

    @Test
    void a_prefix_counts_the_leases_of_its_keys() throws Exception {
        Client client = site.connect("root", 2);
        long one = client.leases().grant(HOUR);
        long other = client.leases().grant(HOUR);
        limit("prefix sessions/ --leases 1");

        client.kv().put(Put.of("sessions/a", "").withLease(one));
        client.kv().put(Put.of("sessions/b", "").withLease(one));
        Put another = Put.of("sessions/c", "").withLease(other);
        assertThatThrownBy(() -> client.kv().put(another)).hasMessageContaining("1 for leases");
        client.kv().delete(Delete.prefix("sessions/"));
        Await.until(() -> catchThrowable(() -> client.kv().put(another)) == null);
    }

    @Test
    void a_rate_is_shared_by_the_members_and_its_rejection_is_transient() throws Exception {
        limit("prefix rate/ --bytes-per-second 10");
        site.connect("root", 1).kv().put("rate/a", "v".repeat(10_000));

        Client other = site.connect("root", 2);
        other.kv().get("rate/a");
        assertThatThrownBy(() -> other.kv().put("rate/b", ""))
                .isInstanceOfSatisfying(
                        CallFailedException.class,
                        rejection -> assertThat(rejection.isTransient()).isTrue())
                .hasMessageContaining("rate limit exceeded: prefix \"rate/\" has a limit of 10 for bytes per second");
        other.kv().delete(Delete.key("rate/a"));
        Await.until(() -> row("prefixes", "rate/").get("rejected").getAsInt() == 1);
    }

    @Test
    void watches_that_were_open_before_count_and_a_closed_one_makes_room() throws Exception {
        site.addUser("watchful", "w/");
        Client client = site.connect("watchful", 1);
        Watcher first = watch(client, "w/hot/1");
        limit("prefix w/hot/ --watches 1");
        limit("user watchful --watches 2");

        assertThatThrownBy(() -> watch(client, "w/hot/2"))
                .hasMessageContaining(
                        "RESOURCE_EXHAUSTED: quota exceeded: prefix \"w/hot/\" has a limit of 1 for watches");
        watch(client, "w/a");
        assertThatThrownBy(() -> watch(client, "w/b"))
                .hasMessageContaining("user \"watchful\" has a limit of 2 for watches");
        assertThat(row("users", "watchful").get("watches").getAsInt()).isEqualTo(2);
        assertThat(row("users", "watchful").get("rejected").getAsInt()).isEqualTo(2);
        CompletableFuture<?> heard = new CompletableFuture<>();
        client.watchAsync(WatchOptions.key("w/hot/2").withInitialState(), batch -> {
                    if (!batch.events().isEmpty()) {
                        heard.complete(null);
                    }
                })
                .ready()
                .join();
        client.kv().put("w/hot/2", "");
        first.close();
        heard.get();
    }

    /** Returns when the member has created the watch, and throws if it refuses. */
    private static Watcher watch(Client client, String key) {
        CompletableFuture<?> created = new CompletableFuture<>();
        Watcher watcher = client.watch(WatchOptions.key(key), new WatchListener() {
            @Override
            public void onEvents(WatchBatch batch) {}

            @Override
            public void onEnd(CallFailedException reason) {
                created.completeExceptionally(reason);
            }
        });
        InternalWatchers.whenCreated(watcher, () -> created.complete(null));
        created.orTimeout(1, TimeUnit.MINUTES).join();
        return watcher;
    }

    @Test
    void a_user_can_neither_lift_its_quota_nor_go_around_it() throws Exception {
        site.addUser("sly", "pharos.quotas/", "sly/");
        limit("user sly --writes-per-second 0");
        Client sly = site.connect("sly", 1);
        var unlock = UnlockRequest.newBuilder().setKey(ByteString.copyFromUtf8("pharos.quotas/user/sly"));
        var lock = LockRequest.newBuilder().setName(ByteString.copyFromUtf8("sly/lock"));

        assertThatThrownBy(() -> sly.kv().put("pharos.quotas/user/sly", "{}"))
                .hasMessageContaining("the role root is required");
        assertThatThrownBy(() -> sly.kv().delete(Delete.prefix("pharos.quotas/")))
                .hasMessageContaining("denied");
        assertThatThrownBy(() -> sly.rpc().locks().unlock(unlock.build(), HOUR).join())
                .hasMessageContaining("denied");
        assertThatThrownBy(() -> sly.rpc().locks().lock(lock.build(), HOUR).join())
                .hasMessageContaining("quota exceeded");
        assertThat(site.runAs("sly", "top --once").err()).contains("role root");
        assertThat(site.runAs("sly", "quota list").err()).contains("role root");
    }

    @Test
    void a_user_that_may_not_write_can_still_clean_up() throws Exception {
        site.addUser("stopped", "stopped/");
        Client client = site.connect("stopped", 1);
        long lease = client.leases().grant(HOUR);
        client.kv().put(Put.of("stopped/lock", "").withLease(lease));
        client.kv().put("stopped/data", "");
        limit("user stopped --writes-per-second 0");

        assertThatThrownBy(() -> client.kv().delete(Delete.key("stopped/data"))).hasMessageContaining("quota exceeded");

        client.kv().commit(Txn.of(Delete.key("stopped/lock")));
        client.leases().revoke(lease);

        assertThatThrownBy(() -> client.kv().delete(Delete.key("stopped/lock"))).hasMessageContaining("quota exceeded");
    }

    @Test
    void a_put_that_keeps_the_value_is_charged_for_it() throws Exception {
        Client client = site.connect("root", 1);
        client.kv().put("same/a", "v".repeat(100_000));
        limit("prefix same/ --bytes-per-second 100");
        var again = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("same/a"))
                .setIgnoreValue(true)
                .build();

        client.rpc().kv().put(again, HOUR).join();

        assertThatThrownBy(() -> client.rpc().kv().put(again, HOUR).join()).hasMessageContaining("rate limit exceeded");
    }

    @Test
    void the_padding_of_lease_requests_counts_as_written() throws Exception {
        site.addUser("padding", "padding/");
        limit("user padding --bytes-per-second 10");
        var leases = site.connect("padding", 1).rpc().leases();
        var padding = UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(99, ByteString.copyFrom(new byte[100_000]))
                .build();

        var grant = LeaseGrantRequest.newBuilder()
                .setTTL(600)
                .setUnknownFields(padding)
                .build();
        long id = leases.grant(grant, HOUR).join().getID();

        assertThatThrownBy(() -> leases.grant(grant, HOUR).join()).hasMessageContaining("rate limit exceeded");
        var revoke = LeaseRevokeRequest.newBuilder().setID(id);
        assertThatThrownBy(() -> leases.revoke(
                                revoke.clone().setUnknownFields(padding).build(), HOUR)
                        .join())
                .hasMessageContaining("rate limit exceeded");
        leases.revoke(revoke.build(), HOUR).join();
    }

    @Test
    void top_adds_up_all_members_and_knows_the_history_of_a_prefix() throws Exception {
        site.addUser("reports", "jobs/");
        for (int member = 1; member <= 3; member++) {
            site.connect("reports", member).kv().put("jobs/daily/state", "v".repeat(100_000));
        }

        Await.until(() -> row("users", "reports").get("writes").getAsInt() == 3
                && row("prefixes", "jobs/").get("historyBytes").getAsInt() > 200_000);
        for (JsonObject row :
                List.of(row("users", "reports"), row("prefixes", "jobs/"), row("prefixes", "jobs/daily/"))) {
            assertThat(row.get("bytesWritten").getAsInt()).isEqualTo(300_048);
            assertThat(row.get("liveBytes").getAsInt()).isBetween(100_000, 100_100);
            assertThat(row.get("historyBytes").getAsInt()).isBetween(200_000, 200_200);
        }
        assertThat(site.succeed("top --once --window hour --sort bytesWritten --limit 1"))
                // The user's calls include those with which its clients follow the members.
                .containsPattern("USER .*\nreports +\\d+ +3 +293KiB ")
                .containsPattern("PREFIX .*\njobs/ +3 +3 +293KiB .* 1 +97.7KiB +195.4KiB\n$");
    }

    private static JsonObject row(String table, String name) throws InterruptedException {
        return OperatedCluster.index(site.json("top --once --window hour --limit 100"), table, "name")
                .get(name);
    }

    @Test
    void mistakes_are_explained() throws InterruptedException {
        Map<String, String> errors = Map.of(
                "quota set jobs/ --keys 1", "specify the subject of the quota: user NAME | prefix PREFIX",
                "quota set prefix x/", "specify a limit",
                "quota set prefix x/ --bytes much", "--bytes must be a size such as 10MiB or none, not \"much\"",
                "quota set prefix x/ --keys -1", "must not be negative",
                "quota set address 10.0.0.1 --keys 1", "an address quota cannot limit bytes or keys",
                "quota remove user nobody", "there is no quota for user \"nobody\"",
                "top --once --window day", "window must be one of minute, hour");
        for (var error : errors.entrySet()) {
            assertThat(site.run(error.getKey()).err()).contains(error.getValue());
        }
        assertThat(site.succeed("quota set user typo --keys 1")).contains("no effect: no such user");
    }
}
