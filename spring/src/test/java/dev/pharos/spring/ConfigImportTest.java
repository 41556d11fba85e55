package dev.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.spring.internal.config.ConfigRefresher;
import dev.pharos.spring.internal.connection.PharosStartupException;
import dev.pharos.wire.registry.SiteKeys;
import dev.pharos.wire.registry.SiteLink;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
@Tag("long")
class ConfigImportTest extends ApplicationFixture {
    private static final String IMPORT = "spring.config.import=pharos:";

    static class Beans {
        @Bean
        @RefreshScope
        Supplier<String> greeting(@Value("${greeting:none}") String text) {
            return () -> text;
        }
    }

    private static void awaitGreeting(ApplicationContext application, String expected) {
        await().untilAsserted(() -> assertThat(
                        application.getBean("greeting", Supplier.class).get())
                .isEqualTo(expected));
    }

    @Test
    void the_most_specific_key_wins_and_deleting_it_reveals_the_next() {
        List<String> keys = List.of(
                "config/orders,dev/greeting",
                "config/orders-dev.properties",
                "config/orders-dev.yml",
                "config/application,dev/greeting",
                "config/orders/greeting",
                "config/orders.yaml",
                "config/application/greeting",
                "config/application.yml");
        keys.forEach(key -> client.kv().put(key, key.endsWith("greeting") ? key : "greeting: " + key));
        client.kv().put("config/orders,prod/greeting", "another profile");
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
    void outside_its_home_the_configuration_is_read_from_the_copy() {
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
        client.kv().put("settings/orders/db/pool/size", "7");
        client.kv().put("settings/orders/data", "consul:\n  format: yaml");
        client.kv().put("settings/database.properties", "city=Zürich");
        client.kv().put("settings/orders.yml", """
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
                        "settings/orders.yml",
                        "greeting: plain\n---\nspring.config.activate.on-profile: prod\ngreeting: dev");
        awaitGreeting(application, "plain");
        client.kv().put("settings/orders.yml", "greeting: one document");
        awaitGreeting(application, "one document");
    }

    @Test
    void a_malformed_file_stops_a_start_but_not_a_running_application(CapturedOutput output) {
        client.kv().put("config/orders.yml", "greeting: good");
        ApplicationContext application = start(Beans.class, IMPORT);

        client.kv().put("config/orders.yml", "greeting: [bad");
        await().until(() -> output.getAll().contains("is corrected. The key config/orders.yml in Pharos is malformed"));
        awaitGreeting(application, "good");
        assertThatThrownBy(() -> start(Beans.class, IMPORT)).hasMessageContaining("config/orders.yml");
        assertThat(output).contains("Correct the value of the key");

        client.kv().put("config/orders.yml", "greeting: mended");
        awaitGreeting(application, "mended");
    }

    @Test
    void only_an_optional_import_starts_during_an_outage_and_catches_up() throws InterruptedException {
        client.kv().put("config/orders/greeting", "late");
        cluster.member(0).stop();

        assertThatThrownBy(() -> start(Beans.class, IMPORT, "pharos.call-timeout=200ms"))
                .isInstanceOf(PharosStartupException.class)
                .hasMessageContainingAll("pharos:config/application, config/orders", cluster.endpoint());
        ApplicationContext application =
                start(Beans.class, "spring.config.import=optional:pharos:", "pharos.call-timeout=1s");
        awaitGreeting(application, "none");

        cluster.member(0).start();
        awaitGreeting(application, "late");
    }

    @Test
    void a_manual_refresh_reads_the_latest_values_and_keeps_them_during_an_outage() {
        ApplicationContext application = start(Beans.class, IMPORT, "pharos.config.watch.enabled=false");
        assertThat(application.getBeansOfType(ConfigRefresher.class)).isEmpty();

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
                .hasMessageContaining("contains an address");
    }

    @Test
    void a_change_behind_a_malformed_file_is_applied_when_that_is_deleted(CapturedOutput output) {
        ApplicationContext application = start(Beans.class, IMPORT + ",pharos:database");

        client.kv()
                .commit(Txn.of(Put.of("config/orders.yml", "a: ["), Put.of("config/database/greeting", "held back")));
        await().until(() -> output.getAll().contains("is malformed"));
        client.kv().delete("config/orders.yml");

        awaitGreeting(application, "held back");
    }
}
