package dev.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.spring.internal.config.ImportedConfig;
import dev.pharos.spring.internal.connection.PharosStartupException;
import jakarta.validation.constraints.Min;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.commons.logging.LogFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.security.crypto.encrypt.TextEncryptor;
import org.springframework.validation.annotation.Validated;

@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class ConfigImportTest extends ApplicationFixture {
    private static final String IMPORT = "spring.config.import=pharos:";
    private static final String FILE = "config/orders/application.yml";
    private static final String SHARED_FILE = "config/application/application.yml";

    static class Beans {
        @Bean
        @RefreshScope
        Supplier<String> greeting(@Value("${greeting:none}") String text) {
            return () -> text;
        }
    }

    @ConfigurationProperties("shop")
    @Validated
    public static class Shop {
        @Min(0)
        private int days = 3;

        private final Map<String, String> labels = new TreeMap<>();

        private List<String> admins = List.of();

        public List<String> getAdmins() {
            return admins;
        }

        public void setAdmins(List<String> admins) {
            this.admins = admins;
        }

        public int getDays() {
            return days;
        }

        public void setDays(int days) {
            this.days = days;
        }

        public Map<String, String> getLabels() {
            return labels;
        }
    }

    /** Like a pool behind a proxy, which Spring Cloud can't bind again. */
    @ConfigurationProperties("pool")
    public static class Pool {
        private boolean isSealed;

        public void setSize(int size) {
            if (isSealed) {
                throw new IllegalStateException("the pool is sealed");
            }
            isSealed = true;
        }
    }

    @EnableConfigurationProperties({Shop.class, Pool.class})
    static class TypedBeans extends Beans {
        @Bean
        @RefreshScope
        IntSupplier divisor(@Value("${divisor:1}") int divisor) {
            int share = 100 / divisor;
            return () -> share;
        }
    }

    private static String problem(ApplicationContext application) {
        return application.getBean(ImportedConfig.class).problem().orElse("");
    }

    @Test
    void a_change_that_fails_anywhere_changes_nothing_and_names_its_key() {
        client.kv().put(FILE, "greeting: good\npool.size: 5");
        ApplicationContext application = start(TypedBeans.class, IMPORT);
        Map<String, String> reasons = Map.of(
                "shop.days: three", FILE + ": shop.days cannot be bound to int",
                "shop.days: -1", FILE + ": shop.days is invalid: must be",
                "divisor: one", FILE + ": divisor cannot be bound to int",
                "logging.level.a: LOUD", FILE + ": logging.level.a cannot be bound",
                "shop.days: 5\ndivisor: 0", FILE + ": the bean scopedTarget.divisor failed with the new");

        reasons.forEach((line, reason) -> {
            client.kv().put(FILE, "greeting: bad\npool.size: 5\n" + line);
            await().untilAsserted(() -> assertThat(problem(application)).startsWith(reason));
            assertThat(application.getEnvironment().getProperty("greeting")).isEqualTo("good");
            awaitGreeting(application, "good");
            assertThat(application.getBean(Shop.class).getDays()).isEqualTo(3);
            assertThat(application.getBean("divisor", IntSupplier.class).getAsInt())
                    .isEqualTo(100);
            assertThat(application
                            .getBean(org.springframework.cloud.context.scope.refresh.RefreshScope.class)
                            .getErrors())
                    .isEmpty();
        });
    }

    @Test
    @Tag("long")
    void only_the_beans_of_changed_properties_are_bound_and_a_removed_one_gets_its_default() {
        client.kv().put("config/orders/application.json", "{\"pool\": {\"size\": 5}, \"shop.days\": \"${days:3}\"}");
        ApplicationContext application = start(TypedBeans.class, IMPORT);
        Shop shop = application.getBean(Shop.class);

        client.kv().put(SHARED_FILE, "days: 7\nshop.labels.a: b");
        await().until(() -> shop.getDays() == 7 && shop.getLabels().containsKey("a"));
        client.kv()
                .commit(Txn.of(
                        Delete.key(SHARED_FILE), Put.of("config/orders/application.json", "{\"pool.size\": 5}")));
        await().until(() -> shop.getDays() == 3 && shop.getLabels().isEmpty());
        assertThat(problem(application)).isEmpty();

        client.kv().put(SHARED_FILE, "shop.admins: [ann, bob]\nlogging.level.a.b: TRACE");
        await().until(() ->
                shop.getAdmins().size() == 2 && LogFactory.getLog("a.b").isTraceEnabled());
        client.kv().put(FILE, "shop.admins: [ann]");
        await().until(() -> shop.getAdmins().size() == 1);
        client.kv().delete(SHARED_FILE);
        await().until(() -> !LogFactory.getLog("a.b").isTraceEnabled());
    }

    @Test
    void a_change_that_needs_a_restart_says_so(CapturedOutput output) {
        start(Beans.class, IMPORT, "logging.level.dev.pharos.spring=info");
        client.kv().put("config/orders/spring/datasource/url", "jdbc:other");
        await().until(() -> output.getAll().contains("a restart is required to apply spring.datasource.url"));
    }

    @Test
    @Tag("long")
    void after_a_failed_binding_the_next_start_takes_all_imports_from_the_copy(@TempDir Path cache) {
        grant(Grant.READS, "config/database/");
        String[] properties = {IMPORT + ",pharos:database", "pharos.cache-dir=" + cache};
        client.kv().put("config/database/greeting", "old");
        ConfigurableApplicationContext first = start(TypedBeans.class, properties);
        await().until(() -> Stream.of(cache.toFile().listFiles()).anyMatch(file -> isCopy(file.toPath())));
        first.close();
        client.kv().commit(Txn.of(Put.of("config/orders/shop/days", "x"), Put.of("config/database/greeting", "new")));

        assertThatThrownBy(() -> start(TypedBeans.class, properties)).hasMessageContaining("shop");
        awaitGreeting(start(TypedBeans.class, properties), "old");
    }

    @Test
    @Tag("long")
    void a_start_uses_the_last_good_copy_if_the_cluster_is_away_or_has_what_was_rejected(
            @TempDir Path cache, CapturedOutput output) throws Exception {
        String[] properties = {IMPORT, "pharos.cache-dir=" + cache, "pharos.call-timeout=1s"};
        client.kv().put("config/orders/shop/days", "5");
        ConfigurableApplicationContext first = start(TypedBeans.class, properties);
        client.kv().put("config/orders/shop/days", "five");
        await().ignoreExceptions()
                .until(() -> Stream.of(cache.toFile().listFiles())
                        .anyMatch(file -> contentOf(file.toPath()).contains("\"rejected\":{\"config")));
        first.close();

        assertThat(start(TypedBeans.class, properties).getBean(Shop.class).getDays())
                .isEqualTo(5);
        cluster.member(0).stop();
        assertThat(start(TypedBeans.class, properties).getBean(Shop.class).getDays())
                .isEqualTo(5);
        assertThat(output).contains("Starting with the last good configuration", "because the cluster cannot be read");
    }

    @Test
    @Tag("long")
    void encrypted_values_follow_and_one_that_cannot_be_decrypted_is_rejected() {
        TextEncryptor cipher = new EncryptorFactory().create("the key");
        client.kv().put("config/orders/greeting", "{cipher}" + cipher.encrypt("first"));
        ApplicationContext application = start(TypedBeans.class, IMPORT, "encrypt.key=the key");
        awaitGreeting(application, "first");

        client.kv().put("config/orders/greeting", "{cipher}" + cipher.encrypt("second"));
        awaitGreeting(application, "second");
        client.kv().put("config/orders/greeting", "{cipher}00");
        await().untilAsserted(() -> assertThat(problem(application)).startsWith("config/orders/greeting"));
        awaitGreeting(application, "second");
        client.kv().put("config/application/greeting", "{cipher}" + cipher.encrypt("shared"));
        client.kv().put("config/orders/greeting", "plain");
        awaitGreeting(application, "plain");

        client.kv().put(FILE, "shop.days: ${secret}\nsecret: '{cipher}" + cipher.encrypt("4") + "'");
        await().until(() -> application.getBean(Shop.class).getDays() == 4);
        client.kv().put("config/orders/secret", "{cipher}" + cipher.encrypt("5"));
        await().until(() -> application.getBean(Shop.class).getDays() == 5);
    }

    /** The cache also contains temporary files, and a directory for services. */
    private static boolean isCopy(Path file) {
        return Files.isRegularFile(file) && file.getFileName().toString().startsWith("orders-");
    }

    private static String contentOf(Path file) {
        return isCopy(file) ? org.assertj.core.util.Files.contentOf(file.toFile(), "UTF-8") : "";
    }

    private static void awaitGreeting(ApplicationContext application, String expected) {
        await().untilAsserted(() -> assertThat(
                        application.getBean("greeting", Supplier.class).get())
                .isEqualTo(expected));
    }

    @Test
    void the_most_specific_key_wins_and_deleting_it_reveals_the_next() {
        List<String> keys = List.of(
                "config/orders/@dev/greeting",
                "config/orders/application-dev.properties",
                "config/orders/application-dev.yml",
                "config/application/@dev/greeting",
                "config/orders/greeting",
                "config/orders/application.yaml",
                "config/application/greeting",
                SHARED_FILE);
        keys.forEach(key -> client.kv().put(key, key.endsWith("greeting") ? key : "greeting: " + key));
        client.kv().put("config/orders/@prod/greeting", "another profile");
        client.kv().put("config/orders-api/greeting", "another application");

        ApplicationContext application = start(Beans.class, IMPORT, "spring.profiles.active=dev");
        for (String key : keys) {
            awaitGreeting(application, key);
            client.kv().delete(key);
        }
        awaitGreeting(application, "none");
        for (int i = keys.size() - 1; i >= 0; i--) {
            String key = keys.get(i);
            client.kv().put(key, key.endsWith("greeting") ? key : "greeting: " + key);
            awaitGreeting(application, key);
        }
    }

    @Test
    @Tag("long")
    void outside_its_home_the_configuration_is_read_from_the_copy() {
        grant(Grant.SITES, "a");
        client.kv().put("config/orders/greeting", "own");
        client.kv().put("sites/a/config/orders/greeting", "copied");
        assertThatThrownBy(() -> start(Beans.class, IMPORT, "pharos.config.home=a", "pharos.site=b"))
                .hasMessageContaining("No link has copied");
        var confirmed = Optional.of(new SiteLink.Confirmation(Instant.now(), 7, Duration.ZERO));
        client.kv()
                .put(
                        new SiteKeys("a").reportKey("config/"),
                        new SiteLink.Report("box", "", Duration.ZERO, confirmed, "", "").encode());

        awaitGreeting(start(Beans.class, IMPORT, "pharos.config.home=a", "pharos.site=b"), "copied");
        awaitGreeting(start(Beans.class, IMPORT, "pharos.config.home=a", "pharos.site=a"), "own");
    }

    @Test
    void it_reads_nested_keys_documents_of_profiles_and_named_imports() {
        grant(Grant.READS, "settings/");
        client.kv().put("settings/orders/db/pool/size", "7");
        client.kv().put("settings/orders/data", "consul:\n  format: yaml");
        client.kv().put("settings/database/application.properties", "city=Zürich");
        client.kv().put("settings/orders/application.yml", """
                greeting: plain
                ---
                spring.config.activate.on-profile: dev
                greeting: dev
                ---
                spring.config.activate.on-profile: prod
                greeting: prod
                """);

        ApplicationContext application = start(
                Beans.class,
                IMPORT + ",pharos:database",
                "spring.profiles.active=dev",
                "pharos.config.prefix=settings",
                "pharos.config.format=yaml");

        assertThat(Stream.of("db.pool.size", "consul.format", "city", "greeting")
                        .map(application.getEnvironment()::getProperty))
                .containsExactly("7", "yaml", "Zürich", "dev");
        client.kv()
                .put(
                        "settings/orders/application.yml",
                        "greeting: plain\n---\nspring.config.activate.on-profile: prod\ngreeting: dev");
        awaitGreeting(application, "plain");
        client.kv().put("settings/orders/application.yml", "greeting: one document");
        awaitGreeting(application, "one document");
    }

    @Test
    void a_malformed_file_stops_a_start_but_not_a_running_application(CapturedOutput output) {
        client.kv().put(FILE, "greeting: good");
        ApplicationContext application = start(Beans.class, IMPORT);

        client.kv().put(FILE, "greeting: [bad");
        await().until(() -> output.getAll().contains("and kept the previous values. " + FILE + ": line 1"));
        awaitGreeting(application, "good");
        assertThatThrownBy(() -> start(Beans.class, IMPORT)).hasMessageContaining(FILE);
        assertThat(output).contains("Correct the value of the key");

        client.kv().put(FILE, "greeting: mended");
        awaitGreeting(application, "mended");
    }

    @Test
    @Tag("long")
    void only_an_optional_import_starts_during_an_outage_and_catches_up() throws InterruptedException {
        client.kv().put("config/orders/greeting", "late");
        cluster.member(0).stop();

        assertThatThrownBy(() -> start(Beans.class, IMPORT, "pharos.call-timeout=200ms", "pharos.config.timeout=1s"))
                .isInstanceOf(PharosStartupException.class)
                .hasMessageContainingAll("pharos:config/application/, config/orders/", cluster.endpoint());
        ApplicationContext application =
                start(Beans.class, "spring.config.import=optional:pharos:", "pharos.call-timeout=1s");
        awaitGreeting(application, "none");

        cluster.member(0).start();
        awaitGreeting(application, "late");
    }

    @Test
    @Tag("long")
    void a_manual_refresh_reads_the_latest_values_and_keeps_them_during_an_outage() {
        ApplicationContext application = start(Beans.class, IMPORT, "pharos.config.watch.enabled=false");

        client.kv().put("config/orders/greeting", "kept");
        assertThat(application.getBean(ContextRefresher.class).refresh()).containsExactly("greeting");

        cluster.member(0).stop();
        assertThat(application.getBean(ContextRefresher.class).refresh()).isEmpty();
        awaitGreeting(application, "kept");
    }

    @Test
    void a_disabled_starter_imports_nothing_and_an_address_is_explained() {
        client.kv().put("config/orders/greeting", "unused");
        ApplicationContext application = start(Beans.class, IMPORT, "pharos.enabled=false");
        awaitGreeting(application, "none");
        assertThat(application.getBeansOfType(Client.class)).isEmpty();

        assertThatThrownBy(() -> start(Beans.class, IMPORT + "localhost:2379"))
                .hasMessageContaining("must not contain an address");
    }

    @Test
    @Tag("long")
    void a_change_behind_a_malformed_file_is_applied_when_that_is_deleted(CapturedOutput output) {
        grant(Grant.READS, "config/database/");
        ApplicationContext application = start(Beans.class, IMPORT + ",pharos:database");

        client.kv().commit(Txn.of(Put.of(FILE, "a: ["), Put.of("config/database/greeting", "held back")));
        await().until(() -> output.getAll().contains("Rejected a configuration change"));
        client.kv().delete(FILE);

        awaitGreeting(application, "held back");
    }

    @ConfigurationProperties("range")
    public static class Range {
        private int min;
        private int max;

        public void setMin(int min) {
            this.min = min;
        }

        public void setMax(int max) {
            this.max = max;
        }

        public String describe(Runnable inBetween) {
            int lower = min;
            inBetween.run();
            return lower + " to " + max;
        }
    }

    @Test
    void a_method_of_a_properties_bean_sees_one_version_of_the_configuration() {
        client.kv().put(FILE, "range: {min: 1, max: 2}");
        Range range = start(Range.class, IMPORT).getBean(Range.class);
        assertThat(range.describe(() -> {
                    client.kv().put(FILE, "range: {min: 3, max: 4}");
                    await().until(() -> range.describe(() -> {}).equals("3 to 4"));
                }))
                .isEqualTo("1 to 2");
    }

    static class RangeFromMethod {
        @Bean
        Range range() {
            return new Range();
        }
    }

    @Test
    void a_bean_that_must_be_updated_in_place_causes_a_warning(CapturedOutput output) {
        start(RangeFromMethod.class, IMPORT);

        client.kv().put(FILE, "range: {min: 3, max: 4}");

        await().untilAsserted(() -> assertThat(output).contains("the bean range were updated one by one"));
    }
}
