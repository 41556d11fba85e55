package dev.pharos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.app.Pharos;
import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.client.internal.CredentialsFile;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.recipes.atomic.DistributedAtomicLong;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.queue.ClaimedItem;
import dev.pharos.recipes.queue.QueueOptions;
import dev.pharos.recipes.queue.WorkQueue;
import dev.pharos.recipes.topic.StartPosition;
import dev.pharos.recipes.topic.Topic;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands that an operator uses in an incident, on a secured cluster with the traffic of an application. */
@Timeout(120)
final class BusyClusterTest {
    private static final Duration TIMEOUT = BusyTenant.TIMEOUT;

    @TempDir
    private static Path folder;

    private static OperatedCluster cluster;
    private static BusyTenant busy;
    private static Kv kv;

    @BeforeAll
    static void start() throws Exception {
        cluster = new OperatedCluster(folder, 1).withUsers();
        cluster.addApplication("orders", "");
        cluster.addApplication("stock", "");
        cluster.addApplication("shop", "--calls stock");
        kv = cluster.connect("root", 1).kv();
        busy = new BusyTenant(cluster, "orders");
    }

    @AfterAll
    static void stop() {
        try {
            busy.close();
        } finally {
            cluster.close();
        }
    }

    private static ProgramResult runAs(String application, String words) throws InterruptedException {
        return ServicesCommandsTest.pharos(
                Map.of("PHAROS_CREDENTIALS", cluster.credentials(application).toString()), words.split(" "));
    }

    /** Returns the last command that a message recommends, without {@code pharos}. */
    private static String adviceIn(String message) {
        assertThat(message).contains("run: pharos ");
        return message.substring(message.lastIndexOf("run: pharos ") + "run: pharos ".length())
                .lines()
                .findFirst()
                .orElseThrow();
    }

    private static JsonObject contender(String lock, int index) throws InterruptedException {
        return cluster.json("locks show " + lock)
                .getAsJsonArray("contenders")
                .get(index)
                .getAsJsonObject();
    }

    private static Instant timeOf(JsonObject json, String field) {
        return Instant.parse(json.get(field).getAsString());
    }

    private static void awaitWaiters(String lock, int count) throws InterruptedException {
        Await.until(() -> cluster.json("locks show " + lock).get("waiters").getAsInt() == count);
    }

    @Test
    void a_lock_shows_its_holder_since_the_handover_and_the_advice_releases_it_once() throws Exception {
        try (Pharos first = BusyTenant.connect(cluster, "shop");
                Pharos hung = BusyTenant.connect(cluster, "shop");
                Pharos waiting = BusyTenant.connect(cluster, "shop")) {
            LockHandle before = first.lock("report").acquire(TIMEOUT);
            CompletableFuture<LockHandle> holder = hung.lock("report").acquireAsync();
            awaitWaiters("report", 1);
            CompletableFuture<LockHandle> waiter = waiting.lock("report").acquireAsync();
            awaitWaiters("report", 2);
            hung.lock("export").acquire(TIMEOUT);
            Await.until(() -> timeOf(contender("report", 1), "requested")
                    .isBefore(Instant.now().minusSeconds(2)));
            Instant handover = Instant.now().truncatedTo(ChronoUnit.MILLIS);
            before.close();
            long token = holder.get().fencingToken();

            JsonObject shown = contender("shop/report", 0);
            assertThat(shown.get("fencingToken").getAsLong()).isEqualTo(token);
            assertThat(timeOf(shown, "acquired")).isAfterOrEqualTo(handover).isAfter(timeOf(shown, "requested"));
            assertThat(cluster.succeed("locks list report"))
                    .containsPattern("apps/shop/locks/report +lock +1 +1 .* shop, pid \\d+ on ");
            assertThat(runAs("stock", "locks list").out()).doesNotContain("shop", "orders");
            assertThat(runAs("stock", "locks release shop/report --yes").status())
                    .isOne();
            assertThat(cluster.run("locks release report --yes").err()).contains("does not say whose it is");
            assertThat(cluster.run("locks release shop/report").err())
                    .contains("apps/shop/locks/export", "nothing was changed");

            String release = adviceIn(runAs("shop", "locks show report").out()) + " --yes";
            assertThat(runAs("shop", release).status()).isZero();
            holder.get().lost().get();
            LockHandle next = waiter.get();
            assertThat(cluster.run(release).err()).contains("nothing was released");
            assertThat(contender("report", 0).get("fencingToken").getAsLong()).isEqualTo(next.fencingToken());
            next.close();
        }
    }

    @Test
    void an_ambiguous_name_is_rejected_and_a_lock_that_data_blocks_has_no_holder() throws Exception {
        try (Pharos shop = BusyTenant.connect(cluster, "shop");
                Pharos stock = BusyTenant.connect(cluster, "stock")) {
            kv.put("apps/stock/locks/cleanup/state", "");
            CompletableFuture<LockHandle> blocked = stock.lock("cleanup").acquireAsync();
            LockHandle held = shop.lock("cleanup").acquire(TIMEOUT);
            Await.until(() -> cluster.run("locks show cleanup").err().contains("is ambiguous"));

            assertThat(cluster.succeed("locks show stock/cleanup"))
                    .contains("waiter 1", "older key apps/stock/locks/cleanup/state");
            kv.delete("apps/stock/locks/cleanup/state");
            blocked.get().close();
            held.close();
        }
    }

    @Test
    void the_callers_name_the_process_that_delays_a_drain() throws Exception {
        try (Pharos stock = BusyTenant.connect(cluster, "stock");
                Pharos shop = BusyTenant.connect(cluster, "shop")) {
            stock.discovery()
                    .register(RegistrationRequest.of("stock")
                            .withId("a")
                            .withHost("10.0.0.2")
                            .withPort("http", 80))
                    .awaitRegistered(TIMEOUT);
            shop.discovery().service("stock");
            kv.put("discovery.consumers/stock/billing/frozen", "1 from=77@billing-3:1");
            assertThat(cluster.run("services drain stock a --wait 100ms").err())
                    .contains("pharos services callers stock");

            Await.until(() -> runAs("stock", "services callers stock")
                            .out()
                            .contains("The drain waits for billing (77@billing-3).")
                    && cluster.succeed("services callers stock")
                            .matches("(?s).*shop +1 +up to date +"
                                    + ProcessHandle.current().pid() + "@.*"));
            assertThat(runAs("shop", "services callers stock")).satisfies(result -> {
                assertThat(result.out()).contains("shop").doesNotContain("billing");
                assertThat(result.err()).contains("may be missing");
            });
            assertThat(runAs("shop", "services list").out()).contains("stock").doesNotContain("orders");
            assertThat(runAs("orders", "services callers stock").err()).contains("permission denied");

            kv.delete("discovery.consumers/stock/billing/frozen");
            assertThat(cluster.succeed("services callers stock")).contains("all these callers know it");
            cluster.succeed("services reset stock a");
        }
    }

    @Test
    void a_vanished_service_has_its_reasons_and_is_reported_until_it_is_retired() throws Exception {
        cluster.addApplication("mail", "");
        try (Pharos mail = BusyTenant.connect(cluster, "mail")) {
            Registration instance = mail.discovery()
                    .register(RegistrationRequest.of("mail")
                            .withId("a")
                            .withHost("10.0.0.3")
                            .withPort("http", 80));
            instance.awaitRegistered(TIMEOUT);
            instance.publish(InstanceStatus.FAILING, "the disk is full");
            Await.until(() -> cluster.succeed("services events mail").contains("the disk is full"));
            cluster.succeed("services weight mail a 5 --reason=slow");
            assertThat(cluster.run("services retire mail").err()).contains("has 1 instance");
            instance.close(Registration.DrainMode.KNOWN_CONSUMERS_ONLY);
        }
        kv.put("discovery/mail/instances/b", "{host:'10.0.0.4'}");
        kv.delete("discovery/mail/instances/b");
        busy.awaitJobs(20);

        assertThat(runAs("mail", "services events mail").out())
                .containsSubsequence(
                        "registered",
                        "10.0.0.3",
                        "failed",
                        "the disk is full",
                        "set by root to weight 5: slow",
                        "removed",
                        "deleted by root");
        assertThat(JsonParser.parseString(cluster.succeed("services events mail b -o json"))
                        .getAsJsonArray())
                .map(event -> event.getAsJsonObject().get("cause").getAsString())
                .containsExactly("registered", "removed");
        assertThat(runAs("shop", "services events mail").err()).contains("permission denied");
        assertThat(runAs("shop", "doctor").out()).doesNotContain("mail");

        assertThat(cluster.run("doctor").out())
                .contains("mail has lost its last instance", "pharos services retire SERVICE");
        assertThat(runAs("mail", "services retire mail").err()).contains("only an operator");
        cluster.succeed("services retire mail");
        assertThat(cluster.run("doctor").out()).doesNotContain("mail has lost");
    }

    @Test
    void dead_letters_show_their_errors_and_are_retried_or_discarded() throws Exception {
        try (Pharos shop = BusyTenant.connect(cluster, "shop")) {
            WorkQueue queue = shop.queue("mail", QueueOptions.defaults().withMaxAttempts(1));
            for (String item : List.of("spam", "invoice")) {
                queue.add(item);
                queue.poll(TIMEOUT).orElseThrow().fail("cannot send " + item + "\u001b[2J");
            }
            assertThat(cluster.succeed("queues list")).containsPattern("apps/shop/queues/mail +0 +0 +0 +2 ");
            String list = runAs("shop", "queues dead mail").out();
            assertThat(list).contains("cannot send spam?[2J", "cannot send invoice");
            assertThat(runAs("stock", "queues dead shop/mail --retry").status()).isOne();

            String discard = "queues dead shop/mail --discard "
                    + list.lines().findFirst().orElseThrow();
            assertThat(cluster.run(discard).err()).contains("This deletes 1 dead letter", "nothing was changed");
            assertThat(cluster.run(discard + " typo --yes").err()).contains("no dead letter typo");
            cluster.succeed(discard + " --yes");
            assertThat(runAs("shop", adviceIn(list)).out()).contains("Requeued 1 dead letter");

            ClaimedItem retried = queue.poll(TIMEOUT).orElseThrow();
            assertThat(retried.value().toUtf8()).isEqualTo("invoice");
            assertThat(queue.deadLetters().list(10)).isEmpty();
            retried.ack();
        }
    }

    @Test
    void a_topic_shows_the_lag_of_each_group() throws Exception {
        try (Pharos shop = BusyTenant.connect(cluster, "shop")) {
            Topic prices = shop.topic("prices");
            List<Long> offsets = Stream.of("1", "2", "3").map(prices::publish).toList();
            prices.seekGroup("billing", StartPosition.atOffset(offsets.get(1)));
            prices.seekGroup("search", StartPosition.LATEST);

            assertThat(runAs("shop", "queues list prices").out())
                    .containsPattern("apps/shop/topics/prices +3 +billing +0 +2 +\\d{4}-")
                    .containsPattern("apps/shop/topics/prices +3 +search +0 +0 +-");
        }
    }

    @Test
    void the_undo_finds_the_mistake_among_jobs_and_a_reset_leaves_the_recipes_alone() throws Exception {
        busy.awaitJobs(15);
        long good = kv.commit(Txn.of(Put.of("apps/orders/data/rates/a", "1"), Put.of("apps/orders/data/rates/b", "2")))
                .revision();
        kv.delete(Delete.prefix("apps/orders/data/rates/"));
        busy.awaitJobs(30);

        String list = runAs("orders", "undo --prefix apps/orders/").out();
        assertThat(list).doesNotContain("queues", "counters", ".pharos");
        assertThat(runAs("orders", adviceIn(list) + " --yes").status()).isZero();
        assertThat(kv.get(Get.prefix("apps/orders/data/rates/")).count()).isEqualTo(2);

        kv.delete("apps/orders/data/rates/a");
        assertThat(cluster.run("undo --yes --prefix apps/orders/ --to " + good).err())
                .contains("counters stay as they are");
        assertThat(kv.get("apps/orders/data/rates/a")).isPresent();
        busy.awaitJobs(5);
        assertThat(busy.jobs).doesNotHaveDuplicates();
    }

    @Test
    void a_reset_names_the_command_that_restores_a_deleted_queue() throws Exception {
        try (Pharos stock = BusyTenant.connect(cluster, "stock")) {
            stock.queue("refills").add("bolts");
            long good = kv.put("apps/stock/data/site", "a").revision();
            kv.delete(Delete.prefix("apps/stock/queues/"));

            ProgramResult reset = cluster.run("undo --yes --prefix apps/stock/ --to " + good);

            assertThat(reset.status()).isOne();
            cluster.succeed(adviceIn(reset.err()) + " --yes");
            assertThat(stock.queue("refills").sizes().waiting()).isOne();
        }
    }

    @Test
    void the_advice_of_a_rejected_rollback_does_not_publish_the_bad_version() throws Exception {
        Path files = Files.createDirectory(folder.resolve("settings"));
        for (int days : List.of(3, 300, 30)) {
            Files.writeString(files.resolve("orders.yml"), "days: " + days + "\n");
            cluster.succeed("config push " + files + " --yes");
        }
        assertThat(cluster.run("config rollback 1 --yes").err()).doesNotContain("--to");

        cluster.succeed(adviceIn(cluster.run("config rollback 2 --yes").err()) + " --yes");

        assertThat(kv.get("config/orders/application.yml").orElseThrow().value().toUtf8())
                .isEqualTo("days: 3\n");
    }

    @Test
    void a_restore_with_the_advised_flags_issues_no_number_twice() throws Exception {
        String backUp = "backup --once --to " + folder.resolve("backup");
        cluster.succeed(backUp);
        busy.awaitJobs(1);
        long good = kv.put("marker", "").revision();
        busy.awaitJobs(10);
        cluster.addApplication("newcomer", "");
        long issued = Collections.max(busy.jobs);
        cluster.succeed(backUp);
        Path data = folder.resolve("restored");
        String restore =
                "restore --lease-wait 0s --from " + folder.resolve("backup") + " --data-dir " + data + " --to " + good;

        String rejection = cluster.run(restore).err();
        assertThat(rejection).contains("apps/orders/counters/tickets would go back", "the new user newcomer");
        assertThat(data).doesNotExist();
        cluster.succeed(restore
                + Pattern.compile("Add( --\\w+ keep)")
                        .matcher(rejection)
                        .results()
                        .map(flag -> flag.group(1))
                        .collect(Collectors.joining()));

        String password = CredentialsFile.read(cluster.credentials("newcomer"))
                .value("password")
                .orElseThrow();
        try (LocalCluster restored = LocalCluster.start(data);
                Client root = login(restored, "root", "root-secret");
                Client newcomer = login(restored, "newcomer", password)) {
            assertThat(DistributedAtomicLong.of(root, "apps/orders/counters/tickets")
                            .increment())
                    .isGreaterThan(issued);
            newcomer.kv().put("apps/newcomer/data/a", "1");
        }
    }

    private static Client login(LocalCluster other, String user, String password) {
        return Client.builder()
                .endpoints(List.of(other.endpoint()))
                .credentials(new Credentials.UserPassword(user, password))
                .callTimeout(TIMEOUT)
                .build();
    }
}
