package dev.pharos.console.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.haproxy.HaproxyTemplateMain;
import dev.pharos.recipes.config.ConfigOptions;
import dev.pharos.recipes.config.SharedConfig;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.DistributedReadWriteLock;
import dev.pharos.recipes.lock.DistributedSemaphore;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.queue.QueueOptions;
import dev.pharos.recipes.queue.QueueSizes;
import dev.pharos.recipes.queue.WorkQueue;
import dev.pharos.recipes.topic.Topic;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.wire.proto.v3lockpb.LockRequest;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

/** What operators do on each page, through a follower of a cluster of three, with our libraries as the witnesses. */
// Contenders wait until the shop closes.
@SuppressWarnings("FutureReturnValueIgnored")
@Tag("nightly")
class ChangesTest {
    private static LocalCluster cluster;
    private static Shop shop;
    private static Browser browser;
    private static String url;

    @BeforeAll
    static void start(@TempDir Path folder) throws InterruptedException {
        browser = Browser.start();
        cluster = LocalCluster.start(folder, 3);
        url = cluster.followers().get(0).clientUrl();
        shop = new Shop(cluster.leader().endpoint()).stock();
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
            shop.close();
            cluster.close();
        }
    }

    @AfterEach
    void no_script_has_failed() {
        assertThat(browser.errors()).isEmpty();
    }

    private static void openForChanges(String view) {
        browser.open(url, view);
        browser.click("Allow changes");
    }

    @Test
    void nothing_can_be_changed_until_you_ask_and_never_in_the_past() {
        browser.open(url, "services?service=orders");
        browser.awaitText("10.0.1.11:8080");
        assertThat(browser.text()).doesNotContain("Drain");
        browser.click("Allow changes");
        browser.click("Drain");
        browser.awaitText("Expire the override");
        browser.run("location.hash += '&filter=1'");
        browser.awaitNoText("Expire the override");
        browser.click("Previous revision");
        browser.awaitText("Back to now");
        browser.awaitNoText("Drain");
    }

    @Test
    void instances_are_filtered_by_tags_and_metadata_together() {
        browser.open(url, "services?service=orders");
        browser.type("Filter", "team=checkout zone=eu-1b");
        browser.awaitMatch("Registered 10.0.2.12:8080 .* 10.0.2.13:8080");
        browser.click("canary");
        browser.awaitMatch("Registered 10.0.2.13:8080");
        browser.open(url, browser.view());
        browser.awaitMatch("Registered 10.0.2.13:8080");
    }

    @Test
    void a_drain_and_a_weight_reach_the_consumers_and_can_be_undone() throws InterruptedException, IOException {
        shop.register("carts", "10.0.5.1", InstanceAttributes.EMPTY);
        shop.register("carts", "10.0.5.2", InstanceAttributes.EMPTY);
        ServiceView carts = shop.discovery.service("carts");
        Supplier<String> seen = () -> carts.snapshot().instances().stream()
                .map(each -> each.status().text() + " " + each.weight())
                .toList()
                .toString();
        openForChanges("services?service=carts");

        browser.clickInRow("10.0.5.1", "Weight");
        browser.type("Weight", "30");
        browser.confirm("Apply");
        browser.awaitText("set by an operator");
        browser.clickInRow("10.0.5.1", "Drain");
        browser.type("Reason", "new disk");
        browser.choose("after 2 h");
        browser.assertAccessible();
        browser.screenshot("services-drain");
        browser.confirm("Apply");
        browser.awaitMatch("draining set by an operator: new disk expires in [12] h");
        Await.until(() -> seen.get().equals("[draining 30, up 100]"), seen);

        browser.clickInRow("10.0.5.1", "Weight");
        browser.type("Weight", "40");
        assertThat(browser.text()).doesNotContain("Expire the override");
        browser.confirm("Apply");
        Await.until(() -> seen.get().equals("[draining 40, up 100]"), seen);
        browser.awaitMatch("draining set by an operator: new disk expires in [12] h");

        browser.clickInRow("10.0.5.2", "Maintenance");
        browser.awaitText("No other instance on this page accepts calls");
        browser.confirm("Apply");
        browser.click("Overview");
        browser.awaitText("No instance of carts accepts calls");
        browser.click("Show the instances");
        browser.clickInRow("10.0.5.1", "Reset");
        browser.confirm("Reset");
        Await.until(() -> seen.get().equals("[up 100, maintenance 100]"), seen);
    }

    @Test
    void departures_have_their_causes_and_the_moment_before_is_a_click_away() throws InterruptedException, IOException {
        Registration leaving = shop.register("stock", "10.0.6.1", InstanceAttributes.EMPTY);
        String instance = "{\"host\":\"10.0.6.9\"}";
        shop.client.kv().put("discovery/stock/instances/by-hand", instance);
        long revoked = shop.client.leases().grant(Shop.TTL);
        shop.client
                .kv()
                .put(Put.of("discovery/stock/instances/evicted", instance).withLease(revoked));
        browser.open(url, "services?service=stock");
        browser.awaitText("evicted");

        leaving.close();
        shop.client.kv().delete("discovery/stock/instances/by-hand");
        shop.client.leases().revoke(revoked);
        shop.client
                .kv()
                .put(Put.of("discovery/stock/instances/crashed", instance)
                        .withLease(shop.client.leases().grant(Duration.ofSeconds(4))));
        browser.awaitText(
                "10.0.6.1:8080 left",
                "by-hand removed manually",
                "evicted lease revoked",
                "crashed lease expired",
                "No instance is registered");

        browser.clickInRow("10.0.6.1:8080", "Show the previous state");
        browser.awaitMatch("Back to now .* 10.0.6.1:8080 \\S+ http=8080 draining");
        browser.assertAccessible();
        browser.screenshot("services-past");
        browser.open(url, "overview");
        browser.awaitText("stock has lost its last instance");

        openForChanges("services?service=stock");
        browser.click("Retire");
        browser.confirm("Retire");
        browser.awaitText("stock retired");
    }

    @Test
    void the_callers_of_a_service_show_who_delays_a_drain() throws IOException {
        shop.client.kv().put("discovery/ledger/instances/a", "{\"host\":\"10.0.7.1\",\"status\":\"draining\"}");
        shop.client
                .kv()
                .put(
                        "discovery.consumers/ledger/billing/1",
                        "1 consumers=2 preserving=0 from=77@billing-3:1,78@billing-4:999999");
        shop.client.kv().put("discovery.consumers/ledger/reports/1", "999999 from=12@reports-1:999999");

        browser.open(url, "services?service=ledger");

        browser.awaitText(
                "billing 2 delays a drain 77@billing-3 78@billing-4",
                "reports 1 up to date 12@reports-1",
                "a draining");
        browser.assertAccessible();
        browser.screenshot("services-callers");
    }

    @Test
    void a_dead_letter_shows_its_error_and_is_retried_or_discarded() throws Exception {
        WorkQueue queue = WorkQueue.of(
                shop.session(), "queues/faxes", QueueOptions.defaults().withMaxAttempts(1));
        for (String item : List.of("invoice", "advert")) {
            queue.add(item);
            queue.poll(Shop.TTL).orElseThrow().fail("the line is busy for the " + item);
        }
        openForChanges("coordination?name=queues/faxes");
        browser.awaitText("invoice the line is busy for the invoice");
        browser.assertAccessible();
        browser.screenshot("dead-letters");

        browser.clickInRow("advert", "Discard");
        browser.confirm("Discard");
        browser.clickInRow("invoice", "Retry");
        browser.confirm("Retry");

        assertThat(queue.poll(Shop.TTL).orElseThrow().value().toUtf8()).isEqualTo("invoice");
        assertThat(queue.sizes()).isEqualTo(new QueueSizes(0, 1, 0, 0));
    }

    @Test
    void the_slider_and_a_time_show_the_past_until_it_is_compacted() {
        long first = shop.client.kv().put("story", "once upon a time").revision();
        browser.open(url, "keys?key=story");
        browser.awaitText("once upon a time");
        Instant between = Instant.now().plusSeconds(3);
        Await.until(() -> Instant.now().isAfter(between.plusSeconds(1)), () -> "the clock stands still");
        long second = shop.client.kv().put("story", "happily ever after").revision();
        browser.awaitText("happily ever after");

        browser.click("Go to a time");
        browser.run("""
                const time = new Date(arguments[0]);
                const local = new Date(time - time.getTimezoneOffset() * 60000);
                document.querySelector('[name=time]').value = local.toISOString().slice(0, 19);
                """, between.toEpochMilli());
        browser.click("Show");
        browser.awaitText("once upon a time", "Back to now");
        browser.driver().findElement(By.cssSelector("[type=range]")).sendKeys(Keys.END);
        browser.awaitText("happily ever after", "Live");

        browser.open(url, "keys?key=story&revision=" + first);
        browser.awaitText("once upon a time");
        shop.client.kv().compact(second);
        browser.awaitText("Cannot show this point in time", "has been compacted");
        browser.click("Back to now");
        browser.awaitText("happily ever after");
    }

    @Test
    void the_deletion_of_a_folder_is_undone_without_what_was_written_later() {
        shop.client.kv().put("mishap/a", "1");
        shop.client.kv().put("mishap/b", "1");
        long mistake = shop.client.kv().delete(Delete.prefix("mishap/")).revision();
        shop.client.kv().put("mishap/b", "2");
        openForChanges("keys?prefix=mishap/");
        browser.run("location.hash += '&revision=' + arguments[0]", mistake);
        browser.click("Undo this revision");
        browser.awaitMatch("mishap/a is recreated mishap/b is not restored: it was changed again");
        browser.confirm("Undo");
        assertThat(List.of(shop.valueOf("mishap/a"), shop.valueOf("mishap/b"))).containsExactly("1", "2");

        browser.click("Reset to this revision");
        browser.awaitMatch("mishap/a is deleted mishap/b is deleted");
        browser.confirm("Undo");
        assertThat(shop.client.kv().get(Get.prefix("mishap/")).keyValues()).isEmpty();
    }

    @Test
    void configuration_is_checked_published_seen_to_arrive_and_rolled_back(@TempDir Path cache) throws IOException {
        shop.client.kv().put("settings/orders/application.yml", "days: 1");
        ConfigOptions options = ConfigOptions.defaults().withPrefix("settings").withCacheDirectory(cache);
        try (SharedConfig<Integer> days =
                SharedConfig.open(shop.client, "orders", options, values -> values.getInt("days", 0))) {
            openForChanges("config?prefix=settings/&application=orders&key=settings/orders/application.yml");
            browser.click("Edit");
            browser.type("Content", "days: [");
            browser.click("Check");
            browser.awaitText("settings/orders/application.yml: line 1");
            browser.type("Content", "days: two");
            browser.click("Check");
            browser.type("Message", "a mistake");
            browser.assertAccessible();
            browser.confirm("Publish");

            browser.awaitText("An instance has rejected the configuration");
            browser.awaitMatch("rejected settings/orders/application.yml: days must be a whole number");
            browser.awaitText("a mistake");
            browser.click("Version 1");
            browser.assertAccessible();
            browser.screenshot("config");
            browser.click("Roll back to this version");
            browser.confirm("Publish");
            browser.click("Request status");
            browser.awaitMatch(" 3 current");
            assertThat(days.get()).isOne();
            assertThat(browser.errors()).allMatch(error -> error.contains("config-plan"));
        }
    }

    @Test
    void every_recipe_is_shown_with_its_holders_and_sizes() throws InterruptedException {
        DistributedReadWriteLock.of(shop.session(), "mixed/catalog").readLock().acquire(Shop.TTL);
        DistributedReadWriteLock.of(shop.session(), "mixed/catalog").readLock().acquire(Shop.TTL);
        DistributedReadWriteLock.of(shop.session(), "mixed/catalog").writeLock().acquireAsync();
        DistributedSemaphore.of(shop.session(), "mixed/uploads", 1).acquire(Shop.TTL);
        DistributedSemaphore.of(shop.session(), "mixed/uploads", 1).asLock(1).acquireAsync();
        WorkQueue.of(shop.session(), "mixed/empty").pollAsync(Duration.ofHours(1));
        Topic.of(shop.client, "topics/prices").subscribe(shop.session(), "billing", message -> {});
        long lease = shop.session().lease().id();
        shop.client
                .rpc()
                .locks()
                .lock(
                        LockRequest.newBuilder()
                                .setName(ByteString.copyFromUtf8("mixed/etcd"))
                                .setLease(lease)
                                .build(),
                        Shop.TTL)
                .join();

        browser.open(url, "coordination");
        browser.awaitMatch(
                "elections/scheduler election .*? leader scheduler-1:7000 .*? \\d+ s waiter 1 scheduler-2:7000");
        browser.awaitMatch(
                "mixed/catalog read-write lock .*? holder read pid .*? holder read pid .*? waiter 1 write pid");
        browser.awaitMatch("mixed/etcd lock .*? holder – \\d+ .*? " + Long.toHexString(lease));
        browser.awaitMatch("mixed/uploads semaphore of 1 .*? holder 1 pid .*? waiter 1 1 pid");
        browser.awaitText("mixed/empty 0 0 0 0 1", "queues/mail 3 1 1 1 0", "topics/prices 7 billing 1 0");
        assertThat(browser.text()).doesNotContain("/w lock", "billing lock");
    }

    @Test
    void releasing_a_lock_tells_its_holder_and_lets_the_waiter_in() throws Exception {
        LockHandle holder = DistributedLock.of(shop.session(), "locks/stuck").acquire(Shop.TTL);
        CompletableFuture<LockHandle> waiter =
                DistributedLock.of(shop.session(), "locks/stuck").acquireAsync();
        openForChanges("coordination?filter=stuck");
        browser.awaitText(" " + holder.fencingToken() + " ", "waiter 1");

        browser.click("Release");
        browser.awaitText("Do this only if the process is dead");
        browser.click("I have checked");
        browser.confirm("End the session");

        long token = waiter.get(60, TimeUnit.SECONDS).fencingToken();
        browser.awaitMatch("holder pid \\d+ on \\S+ " + token + " ");
        holder.lost().get(60, TimeUnit.SECONDS);
        browser.open(url, "coordination?filter=stuck&revision=" + token);
        browser.awaitMatch("holder pid \\d+ on \\S+ " + holder.fencingToken() + " .* waiter 1");
    }

    @Test
    void an_edit_never_overwrites_a_change_that_you_have_not_seen() {
        long lease = shop.session().lease().id();
        shop.client.kv().put(Put.of("app/color", "red").withLease(lease));
        openForChanges("keys?prefix=app/&key=app/color");
        browser.click("Edit");
        browser.type("Value", "grün");
        shop.client.kv().put(Put.of("app/color", "blue").keepLease());

        browser.click("Save");
        browser.awaitText("Nothing was saved", "- red", "+ blue");
        assertThat(shop.valueOf("app/color")).isEqualTo("blue");
        browser.confirm("Save");
        assertThat(shop.valueOf("app/color")).isEqualTo("grün");
        assertThat(shop.client.kv().get("app/color").orElseThrow().lease()).isEqualTo(lease);
    }

    @Test
    void a_key_is_created_deleted_restored_and_ends_with_its_lease() throws IOException {
        openForChanges("keys");
        browser.click("New key");
        browser.type("Key", "100%/订单");
        browser.type("Value", "{\"id\":12345678901234567890}");
        browser.confirm("Create");
        browser.awaitText("\"id\": 12345678901234567890");
        long created = shop.client.kv().get("100%/订单").orElseThrow().modRevision();

        browser.click("Delete");
        browser.confirm("Delete");
        browser.awaitText("This key does not exist");
        browser.click("Revision " + created);
        browser.click("Restore this value");
        browser.confirm("Restore");
        assertThat(shop.valueOf("100%/订单")).isEqualTo("{\"id\":12345678901234567890}");

        browser.awaitText("Lease none");
        browser.run("[...document.querySelectorAll('button')].find(each => each.innerText === 'Lease').click()");
        browser.type("TTL of a new lease, in seconds", "600");
        browser.confirm("Apply");
        browser.click(
                Long.toHexString(shop.client.kv().get("100%/订单").orElseThrow().lease()));
        browser.awaitMatch("(9 min \\d+ s|10 min) 10 min 100%/订单");
        browser.click("Revoke");
        browser.confirm("Revoke");
        browser.awaitText("There is no such lease");
        assertThat(shop.valueOf("100%/订单")).isEqualTo("absent");
    }

    @Test
    void binary_keys_and_values_survive_an_edit_and_markup_is_only_text() {
        Bytes key = Bytes.fromHex("62696e2fff00fe");
        shop.client.kv().put(key, Bytes.fromHex("000d0aff"));
        shop.client.kv().put("bin/<img src=x onerror=alert(1)>", "<script>alert(1)</script>");
        openForChanges("keys?prefix=bin/");
        browser.click("<img");
        browser.awaitText("<script>alert(1)</script>");
        browser.click("%FF%00%FE");
        browser.awaitText("00 0d 0a ff");
        browser.click("Edit");
        browser.type("Value in hexadecimal", "00 0d 0a fe");
        browser.confirm("Save");
        assertThat(shop.client.kv().get(key).orElseThrow().value().toHex()).isEqualTo("000d0afe");
    }

    @Test
    void a_search_finds_parts_of_keys_and_of_values_and_history_shows_differences() throws IOException {
        shop.client
                .kv()
                .put(
                        "config/search/engine",
                        "{\"host\":\"es-1.internal\",\"shards\":3,\"timeouts\":{\"read\":\"5s\"}}");
        long changed = shop.client
                .kv()
                .put("config/search/engine", "{\"host\":\"es-2.internal\",\"shards\":3,\"timeouts\":{\"read\":\"5s\"}}")
                .revision();
        browser.open(url, "keys");
        browser.type("Key contains", "ES-2");
        browser.awaitText("Nothing found");
        browser.click("or value");
        browser.click("config/search/engine");
        browser.click("Revision " + changed);
        browser.awaitText("- \"host\": \"es-1.internal\"", "+ \"host\": \"es-2.internal\"");
        browser.assertAccessible();
        browser.screenshot("keys-history");
    }

    @Test
    void a_real_haproxy_shows_its_generations_and_is_rolled_back(@TempDir Path home) throws Exception {
        Prerequisites.program("/usr/sbin/haproxy");
        String instance = "{\"host\":\"127.0.0.1\",\"ports\":{\"http\":%d}}";
        shop.client.kv().put("edge/web/instances/web-1", instance.formatted(9001));
        shop.client.kv().put("edge/web/settings", "{\"check\":\"off\"}");
        try (ChildJvm proxy = ChildJvm.start(
                HaproxyTemplateMain.class,
                home.resolve("log"),
                "--home=" + home,
                "--exec=/usr/sbin/haproxy",
                "--registry-prefix=edge",
                "--endpoints=" + cluster.leader().endpoint(),
                "--publish=lb-1",
                "--set=http=" + home.resolve("http"),
                "--set=stats=" + home.resolve("stats"))) {
            openForChanges("haproxy?registry=edge");
            browser.awaitText("Generation 1 in use", "backend web from edge/web/settings");
            shop.client.kv().put("edge/web/instances/web-2", instance.formatted(9002));
            browser.awaitText("Generation 2 in use", "edge/web/instances/web-2 created");
            browser.awaitMatch("\\+ server web-2 127.0.0.1:9002 weight \\d+ from edge/web/instances/web-2");
            browser.assertAccessible();
            browser.screenshot("haproxy-generations");

            browser.clickInRow("Generation 1", "Roll back");
            browser.confirm("Roll back");
            browser.awaitText("Rolled back to generation 1", "Generation 3 in use");
            assertThat(home.resolve("haproxy.cfg")).content().contains(":9001").doesNotContain(":9002");
            browser.click("Overview");
            browser.awaitText("Proxy lb-1 is rolled back");
            browser.click("Show the proxy");
            browser.click("Resume");
            browser.confirm("Resume");
            browser.awaitText("Generation 4 in use");
            assertThat(home.resolve("haproxy.cfg")).content().contains(":9002");

            proxy.signal("STOP");
            browser.awaitText("Proxy lb-1 has stopped reporting");
            proxy.signal("CONT");
            browser.awaitText("Generation 4 in use");
        }
    }
}
