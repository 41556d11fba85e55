package dev.pharos.recipes.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.recipes.InvalidValueException;
import dev.pharos.recipes.OwnServerTestBase;
import dev.pharos.testkit.await.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class SharedConfigTest extends OwnServerTestBase {
    private record Shipping(int days, String city) {}

    private Client root;

    @BeforeEach
    void connectAsRoot() {
        root = resources.push(orders.connectAsRoot());
    }

    private ConfigOptions options() {
        return ConfigOptions.defaults().withCacheDirectory(folder.resolve("cache"));
    }

    private SharedConfig<Shipping> open(Client with) {
        return SharedConfig.open(
                with,
                "orders",
                options(),
                values -> new Shipping(values.getInt("days", 0), values.getString("city", "")));
    }

    private String copy() throws IOException {
        try (Stream<Path> files = Files.list(Files.createDirectories(folder.resolve("cache")))) {
            Optional<Path> file =
                    files.filter(each -> !each.toString().endsWith(".new")).findFirst();
            return file.isEmpty() ? "" : Files.readString(file.get());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"days: many", "days: [1"})
    void an_invalid_configuration_without_a_copy_cannot_be_opened(String file) {
        root.kv().put("config/orders/application.yml", file);

        assertThatThrownBy(() -> open(client))
                .isInstanceOf(InvalidValueException.class)
                .hasMessageStartingWith("config/orders/application.yml: ");
    }

    @Test
    void the_most_specific_key_wins() {
        root.kv()
                .commit(Txn.of(
                        Put.of(
                                "config/application/application.yml",
                                "a: 1\nb: 1\nhosts: [x, y]\n---\nspring.config.activate.on-profile: '!dev &"
                                        + " !prod'\na: 9"),
                        Put.of("config/orders/application.json", "{\"b\": 2, \"c\": 2, \"hosts\": [\"z\"]}"),
                        Put.of("config/orders/application-dev.properties", "c=3\ndb.timeout=1s"),
                        Put.of("config/orders/@dev/db/timeout", "1m30s\n"),
                        Put.of("config/orders-api/a", "9")));

        try (SharedConfig<ConfigValues> config =
                SharedConfig.open(client, "orders", options().withProfiles("dev"), values -> values)) {
            assertThat(Stream.of("a", "b", "c").map(name -> config.get().getInt(name, 0)))
                    .containsExactly(1, 2, 3);
            assertThat(config.get().getList("hosts")).containsExactly("z");
            assertThat(config.get().getDuration("db.timeout", Duration.ZERO)).hasSeconds(90);
        }
    }

    @Test
    void a_transaction_over_two_names_arrives_as_a_whole() {
        List<Shipping> seen = new CopyOnWriteArrayList<>();
        try (SharedConfig<Shipping> config = open(client)) {
            config.addListener(seen::add);
            for (int number = 1; number <= 50; number++) {
                root.kv()
                        .commit(Txn.of(
                                Put.of("config/application/days", "" + number),
                                Put.of("config/orders/city", "" + number)));
                int days = number;
                Await.until(() -> config.get().days() == days);
            }
        }
        assertThat(seen).isNotEmpty().allMatch(each -> each.city().equals("" + each.days()));
    }

    @Test
    void a_bad_change_is_rejected_as_a_whole_also_by_the_next_start() throws IOException {
        root.kv().put("config/orders/days", "1");
        try (SharedConfig<Shipping> config = open(client)) {
            root.kv().commit(Txn.of(Put.of("config/orders/days", "two"), Put.of("config/orders/city", "Bern")));
            Await.until(() -> config.problem().isPresent() && copy().contains("config/orders/city"));
            assertThat(config.problem()).hasValue("config/orders/days: days must be a whole number");
            assertThat(config.get()).isEqualTo(new Shipping(1, ""));
        }
        try (SharedConfig<Shipping> config = open(client)) {
            assertThat(config.get()).isEqualTo(new Shipping(1, ""));
            root.kv().put("config/orders/days", "2");
            Await.until(() -> config.get().equals(new Shipping(2, "Bern"))
                    && config.problem().isEmpty());
        }
    }

    @Test
    @Tag("long")
    void a_start_during_an_outage_needs_the_last_good_copy_and_catches_up() throws Exception {
        root.kv().put("config/orders/days", "1");
        try (Client hasty = orders.builder()
                .endpoints(List.of(cluster.endpoint()))
                .callTimeout(Duration.ofSeconds(1))
                .build()) {
            try (SharedConfig<Shipping> config = open(client)) {
                Await.until(() -> !copy().isEmpty() && config.problem().isEmpty());
            }
            root.kv().put("config/orders/days", "2");
            cluster.member(0).stop();

            assertThatThrownBy(() -> SharedConfig.open(hasty, "stock", options(), values -> values))
                    .isInstanceOf(CallFailedException.class);
            try (SharedConfig<Shipping> config = open(hasty)) {
                assertThat(config.get().days()).isOne();
                assertThat(config.problem().orElseThrow()).contains("the cluster cannot be read");
                cluster.member(0).start();
                Await.until(() -> config.get().days() == 2 && config.problem().isEmpty());
            }
        }
    }

    @Test
    @Tag("long")
    void the_first_read_waits_longer_than_a_call_for_a_silent_server() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                Client hasty = Client.builder()
                        .endpoints(List.of("http://127.0.0.1:" + silent.getLocalPort()))
                        .callTimeout(Duration.ofMillis(300))
                        .build()) {
            Instant earliest = Instant.now().plusSeconds(2);
            assertThatThrownBy(() -> SharedConfig.open(
                            hasty, "orders", options().withTimeout(Duration.ofSeconds(2)), values -> values))
                    .isInstanceOf(CallFailedException.class);
            assertThat(Instant.now()).isAfter(earliest);
        }
    }
}
