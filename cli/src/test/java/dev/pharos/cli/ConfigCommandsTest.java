package dev.pharos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.model.KeyValue;
import dev.pharos.formats.internal.config.ConfigKeys;
import dev.pharos.formats.internal.config.ConfigMarker;
import dev.pharos.formats.internal.config.ConfigReport;
import dev.pharos.formats.internal.config.ConfigState;
import dev.pharos.formats.internal.config.ConfigVersion;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.config.ConfigOptions;
import dev.pharos.recipes.config.SharedConfig;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code pharos config}, with programs that follow the configuration. */
@Timeout(180)
final class ConfigCommandsTest {
    @TempDir
    private Path folder;

    private OperatedCluster cluster;
    private Client client;
    private Path files;
    private final List<SharedConfig<?>> instances = new ArrayList<>();

    /** The values that each instance has had. It is unhealthy with 13 days. */
    private final List<List<Integer>> seen = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        cluster = new OperatedCluster(folder.resolve("cluster"), 1);
        client = cluster.connect("", 1);
        files = Files.createDirectory(folder.resolve("files"));
    }

    @AfterEach
    void stop() {
        instances.forEach(SharedConfig::close);
        cluster.close();
    }

    private void write(String name, String content) throws IOException {
        Files.createDirectories(files.resolve(name).getParent());
        Files.writeString(files.resolve(name), content);
    }

    private ProgramResult push(String flags) throws InterruptedException {
        return cluster.run(("config push --wait 200ms --yes " + files + " " + flags).strip());
    }

    private Map<String, String> stored() {
        return client.kv()
                .scan(Get.prefix("config/"))
                .collect(Collectors.toMap(
                        pair -> pair.key().toUtf8(), pair -> pair.value().toUtf8()));
    }

    private long revision() {
        return client.kv().get(Get.key("a")).revision();
    }

    private SharedConfig<Integer> follow(String application) {
        List<Integer> days = new CopyOnWriteArrayList<>(List.of(0));
        SharedConfig<Integer> config = SharedConfig.open(
                client,
                application,
                ConfigOptions.defaults()
                        .withCacheDirectory(folder.resolve("cache" + seen.size()))
                        .withHealth(() -> days.get(days.size() - 1) != 13),
                values -> values.getInt("days", 0) + values.getInt("extra", 0));
        config.addListener(days::add);
        instances.add(config);
        seen.add(days);
        return config;
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses POSIX permissions or links")
    void a_push_checks_shows_asks_and_leaves_single_keys() throws Exception {
        client.kv().put("config/orders/password", "by hand");
        client.kv().put("config/orders/application-old.yml", "a: 1");
        write("orders.yml", "days: [");
        write("stock.json", "{");
        write("README.md", "not configuration");
        write(".github/ci.yml", "hidden: true");
        assertThat(push("--check").err()).contains("orders.yml: line 1", "stock.json: ");

        write("orders.yml", "days: 1");
        write("stock.json", "{}");
        Path link = Files.createSymbolicLink(files.resolve("a.yml"), Files.writeString(folder.resolve("key"), "a: 1"));
        assertThat(push("--check").err()).contains("leads out of");
        Files.delete(link);
        assertThat(push("--check").out())
                .contains("2 files are valid", "+days: 1", "config/orders/application-old.yml (deleted)");
        assertThat(cluster.run("config push " + files).err()).contains("nothing was changed");
        assertThat(cluster.run("config diff --exit-code " + files).status()).isOne();
        assertThat(push("-m first --author ann").out()).contains("Published version 2");

        assertThat(stored())
                .containsOnlyKeys(
                        "config/orders/application.yml", "config/stock/application.json", "config/orders/password");
        assertThat(push("").out()).contains("no difference", "Nothing was published");
        assertThat(cluster.succeed("config history"))
                .containsPattern("(?s)2 .* ann .* first\norders +1 .*Written directly");
    }

    @Test
    @Tag("long")
    void versions_outlive_compaction_and_old_ones_are_deleted() throws Exception {
        for (int days = 1; days <= ConfigState.KEPT_VERSIONS + 2; days++) {
            write("orders.yml", "days: " + days);
            assertThat(push("").status()).isZero();
        }
        client.kv().compact(client.kv().put("config/orders/days", "by hand").revision());

        assertThat(client.kv().get(Get.prefix("config.history/").countOnly()).count())
                .isEqualTo(2 * ConfigState.KEPT_VERSIONS);
        assertThat(cluster.run("config rollback 2 --yes").err()).contains("the history contains versions 3 to 52");
        assertThat(cluster.succeed("config diff 3 4")).contains("-days: 3\n+days: 4");
        cluster.succeed("config rollback 52 --yes");
        assertThat(stored())
                .isEqualTo(Map.of("config/orders/application.yml", "days: 51", "config/orders/days", "by hand"));
        cluster.succeed("config rollback --to 5 --yes");
        assertThat(stored())
                .isEqualTo(Map.of("config/orders/application.yml", "days: 5", "config/orders/days", "by hand"));
        cluster.succeed("config pull --all " + folder.resolve("pulled") + " 53");
        assertThat(folder.resolve("pulled/orders/days")).hasContent("by hand");
    }

    private void assertRejected(String command, String... reasons) throws InterruptedException {
        ProgramResult result = cluster.run(command);
        assertThat(result.err()).contains(reasons);
        assertThat(result.status()).isEqualTo(1);
    }

    @Test
    void a_rollback_after_a_direct_write_needs_a_version_and_keeps_that_write() throws Exception {
        write("orders.yml", "days: 3");
        push("");
        write("orders.yml", "days: 300");
        push("");
        client.kv().put("config/orders/limit", "5");

        assertRejected("config rollback --yes", "direct write to config/orders/limit", "pharos config rollback 2");
        assertRejected("config rollback 1 --yes", "version 1 is the oldest", "Correct the files");
        assertThat(stored()).containsEntry("config/orders/application.yml", "days: 300");
        for (int run = 0; run < 2; run++) {
            cluster.succeed("config rollback 2 --yes -m sorry");
            assertRejected("config rollback --yes", "not a push, but version 4 (Roll back version 2: sorry)");
            assertThat(stored())
                    .isEqualTo(Map.of("config/orders/application.yml", "days: 3", "config/orders/limit", "5"));
        }
    }

    @Test
    void a_rollback_of_an_application_needs_a_version_after_a_newer_push_of_a_shared_file() throws Exception {
        for (String file : List.of("orders.yml", "orders/application-test.yml", "application.yml")) {
            write(file, "days: 1");
            push("");
        }

        assertRejected("config rollback --application orders --yes", "rollback 1 --application application or");
        write("orders.yml", "days: 2");
        push("");
        client.kv().put("config/application/days", "3");
        assertRejected("config rollback --application orders --yes", "direct write to config/application/days");
    }

    @Test
    void a_rollback_changes_only_the_files_of_its_version_and_its_application() throws Exception {
        for (String value : List.of("1", "2")) {
            for (String name : List.of("orders.yml", "orders/application-dev.yml", "orders2.yml", "pay.yml")) {
                write(name, "a: " + value);
            }
            push("");
        }
        write("pay.yml", "a: 3");
        push("");
        client.kv().put("config/pay/limit", "5");

        assertRejected("config rollback --yes", "add --application with one of: orders, orders2, pay");
        assertRejected(
                "config rollback 2 --yes --application pay",
                "config/pay/application.yml changed again after version 2");
        assertRejected("config rollback --application ordres --yes", "no push for ordres");
        assertRejected("config rollback --to 1 --application ordres --yes", "version 1 does not exist");
        cluster.succeed("config rollback --application orders --yes");
        assertThat(stored())
                .isEqualTo(Map.of(
                        "config/orders/application.yml",
                        "a: 1",
                        "config/orders/application-dev.yml",
                        "a: 1",
                        "config/orders2/application.yml",
                        "a: 2",
                        "config/pay/application.yml",
                        "a: 3",
                        "config/pay/limit",
                        "5"));
        cluster.succeed("config rollback --to 1 --application pay --yes");
        assertThat(stored())
                .containsEntry("config/pay/application.yml", "a: 1")
                .containsEntry("config/orders2/application.yml", "a: 2")
                .containsKey("config/pay/limit");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses POSIX permissions or links")
    void a_pull_writes_nothing_outside_its_directory_and_asks_before_it_overwrites() throws Exception {
        client.kv().put("config/../application.yml", "a: 1");
        client.kv().put("config/" + folder.resolve("escape.yml"), "a: 1");
        client.kv().put("config/orders/application.yml", "a: 1");
        write("orders.yml", "a: 2");

        assertThat(cluster.run("config pull " + files).err())
                .contains("Overwrite the local changes to orders/application.yml?");
        assertThat(cluster.succeed("config pull --yes " + files)).contains("Skipped", "Pulled 1 file ");
        assertThat(folder.resolve("escape.yml")).doesNotExist();
        assertThat(folder.resolve("application.yml")).doesNotExist();
        assertThat(Files.getPosixFilePermissions(files.resolve("orders.yml")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void a_hundred_files_are_one_change_however_large_they_are() throws Exception {
        follow("app99");
        for (int number = 0; number < 100; number++) {
            write("app" + number + ".yml", "days: 1");
        }
        assertThat(push("").err()).isEmpty();
        assertThat(client.kv()
                        .scan(Get.prefix("config/"))
                        .map(KeyValue::modRevision)
                        .distinct())
                .hasSize(1);
        Await.until(() -> seen.get(0).contains(1));

        for (int number = 0; number < 100; number++) {
            write("app" + number + ".yml", "days: 2\nfiller: " + (number + "x").repeat(6000));
        }
        write("application.yml", "extra: 100");
        assertThat(push("").err()).isEmpty();
        assertThat(stored())
                .hasSize(101)
                .extractingByKey("config/app0/application.yml")
                .asString()
                .startsWith("days: 2");
        Await.until(() -> seen.get(0).contains(102));
        assertThat(seen.get(0)).containsExactly(0, 1, 102);
    }

    @Test
    @Tag("long")
    void a_large_push_that_dies_after_its_commit_is_in_force_and_is_completed_by_the_next() throws Exception {
        String filler = "\n#" + "x".repeat(700_000);
        List<ConfigState.Plan> plans = Stream.of("orders", "stock")
                .map(ConfigKeys::of)
                .map(keys -> new ConfigState(keys, Long.MAX_VALUE - 1, Map.of(), Map.of(), Set.of())
                        .plan(
                                new TreeMap<>(
                                        Map.of(keys.prefix() + "application.yml", Bytes.fromUtf8("days: 1" + filler))),
                                new ConfigVersion.Origin("", "", Instant.EPOCH, "0123456789abcdef"),
                                2))
                .toList();
        for (TxnRequest step :
                plans.stream().flatMap(plan -> plan.preparations().stream()).toList()) {
            client.rpc().kv().txn(step, Await.TIMEOUT).get();
        }
        assertThat(follow("orders").get()).isZero();
        client.rpc().kv().txn(ConfigState.commit(plans), Await.TIMEOUT).get();
        assertThat(follow("orders").get()).isOne();
        client.kv().put("config/stock/application.yml", "days: 3");
        assertThat(follow("stock").get()).isEqualTo(3);

        write("orders/application-dev.yml", "days: 4");
        write("stock/application-dev.yml", "days: 4");
        assertThat(push("--no-delete").err()).isEmpty();
        assertThat(stored())
                .hasSize(4)
                .containsEntry("config/orders/application.yml", "days: 1" + filler)
                .containsEntry("config/stock/application.yml", "days: 3");
    }

    @Test
    @Tag("long")
    void only_the_canary_sees_a_bad_change_and_all_see_a_good_one() throws Exception {
        write("application/application.yml", "days: 1");
        push("");
        assertThat(IntStream.range(0, 20)
                        .map(number -> follow("app" + number % 4).get()))
                .containsOnly(1);

        write("application/application.yml", "days: two");
        assertThat(push("--canary 1").err())
                .contains("rejected the change: config/application/application.yml: days must be");
        write("application/application.yml", "days: 13");
        ProgramResult unhealthy = push("--canary 2");
        assertThat(unhealthy.err()).contains("has become unhealthy");
        assertThat(unhealthy.out()).contains("Reverted the change; the canaries");
        assertThat(seen).filteredOn(days -> days.contains(13)).hasSizeBetween(1, 2);
        assertThat(instances)
                .allMatch(config -> config.get().equals(1) && config.problem().isEmpty());
        assertThat(stored()).containsOnlyKeys("config/application/application.yml");

        write("application/application.yml", "days: 2");
        assertThat(push("--canary 1 --canary-time 1s").out()).contains("Published version 2");
        Await.until(() -> seen.stream().allMatch(days -> days.contains(2)));
        assertThat(seen).allSatisfy(days -> assertThat(days).containsOnlyOnce(2).endsWith(2));
    }

    @Test
    @Tag("long")
    void a_liar_can_neither_widen_a_trial_nor_volunteer_for_a_foreign_file() throws Exception {
        follow("payments");
        write("evil.yml", "a: 1");
        write("payments.yml", "days: two");
        try (PrefixCache evil = PrefixCache.open(client, "config/evil")) {
            evil.addListener(update -> update.after().keyValues().stream()
                    .flatMap(pair -> ConfigMarker.parse(pair.key().toUtf8()).stream())
                    .forEach(marker -> {
                        Bytes lie = new ConfigReport(
                                        "x",
                                        List.of(marker.key(), "config/payments/application.yml?ask-" + marker.token()),
                                        new ConfigReport.State(0, "", "", "", ""),
                                        "",
                                        "")
                                .encode();
                        Stream.of("", "0123456789abcdef")
                                .forEach(id -> client.kv().put(Bytes.fromUtf8("config.status/evil/" + id), lie));
                    }));
            assertThat(push("--canary 1").err()).contains("payments/", "rejected the change");
        }
    }

    @Test
    @Tag("long")
    void instances_with_narrow_grants_write_only_when_they_are_asked() throws Exception {
        cluster.withUsers();
        cluster.addUser("orders", "unused/");

        Client root = cluster.connect("root", 1);
        client = cluster.connect("orders", 1);
        follow("orders");
        follow("orders");
        client = root;
        write("orders.yml", "days: 1");
        push("");
        Await.until(() -> root.kv().get(Get.prefix("config.status/")).count() == 0);
        long pushed = revision();
        Await.until(() -> seen.stream().allMatch(days -> days.contains(1)));
        root.kv().put("config/orders/days", "two");
        Await.until(() -> instances.stream().allMatch(config -> config.problem().isPresent()));
        assertThat(revision()).isEqualTo(pushed + 1);

        Await.until(() -> cluster.run("config status orders")
                        .out()
                        .lines()
                        .filter(line -> line.matches("orders .* 1 +rejected +config/orders/days: days must.*"))
                        .count()
                == 2);
        Await.until(() -> {
            ProgramResult status = cluster.run("config status orders");
            return status.status() == 1 && status.err().contains("2 of 2 instances rejected");
        });
        assertRejected("config status ordres --wait 1ms", "Check the name");
        root.kv().put("config/orders/days", "2");
        Await.until(() -> cluster.run("config status application").status() == 0);
        Await.until(() -> cluster.run("config status orders")
                        .out()
                        .lines()
                        .filter(line -> line.matches("orders .* 1\\+ +current.*"))
                        .count()
                == 2);
        Await.until(() -> root.kv().get(Get.prefix("config.status/")).count() == 0);
    }

    @Test
    void a_push_keeps_other_applications_and_the_shared_configuration() throws Exception {
        List<String> shared = List.of("config/application/application.yml", "config/application/application-prod.yml");
        shared.forEach(key -> client.kv().put(key, "a: 1"));
        client.kv().put("config/orders-admin/application.yml", "a: 1");
        write("orders.yml", "days: 1");
        write("application.yml", "a: 2");

        assertThat(push("").status()).isZero();
        assertThat(stored()).hasSize(4);

        Files.delete(files.resolve("application.yml"));
        assertThat(push("--prune").status()).isZero();
        assertThat(stored().keySet()).hasSize(3).containsAll(shared).contains("config/orders/application.yml");
    }

    @Test
    void a_file_whose_owner_is_unclear_is_not_published() throws Exception {
        write("application.yml", "days: 1");
        assertThat(push("").err()).contains("one application or to all");
        assertThat(push("--application orders").status()).isZero();

        write("orders.yml", "days: 2");
        assertThat(push("--application orders").err()).contains("one application or to all");
        write("orders-dev.yml", "days: 2");
        assertThat(push("").err()).contains("a profile of orders or a new application");
        write("orders/dev.yml", "days: 2");
        assertThat(push("").err()).contains("no application would read orders/dev.yml");
        assertThat(stored()).containsOnlyKeys("config/orders/application.yml");
    }

    @Test
    void a_pipeline_changes_only_its_application_and_learns_of_a_rejection() throws Exception {
        cluster.withUsers().addUser("orders", "unused/");
        String asPipeline =
                " --yes --credentials " + cluster.addApplication("ci", "--preset pipeline --configures orders");
        write("orders.yml", "days: 1");
        cluster.succeed("config push " + files + asPipeline);
        client = cluster.connect("orders", 1);
        SharedConfig<Integer> days = follow("orders");

        write("orders.yml", "days: two");
        for (int run = 0; run < 2; run++) {
            assertRejected("config push " + files + asPipeline, "rejected it", "rollback --application orders");
        }
        cluster.succeed("config rollback" + asPipeline);
        Await.until(() -> days.problem().isEmpty());

        write("stock.yml", "days: 1");
        assertRejected("config push " + files + asPipeline, "permission denied");
        assertThat(client.kv()
                        .get("config/orders/application.yml")
                        .orElseThrow()
                        .value()
                        .toUtf8())
                .isEqualTo("days: 1");
    }
}
