package dev.pharos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("long")
final class GrantServiceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    private static Path folder;

    private static OperatedCluster site;

    @BeforeAll
    static void start() throws Exception {
        site = new OperatedCluster(folder.resolve("data"), 1).withUsers();
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    /** The token in the environment must not count. */
    private static ProgramResult grant(String words) throws InterruptedException {
        return ServicesCommandsTest.pharos(
                Map.of("ETCDCTL_ENDPOINTS", site.cluster.endpoint(), "ETCDCTL_AUTH_JWT_TOKEN", "stale"),
                ("services grant --user root:root-secret " + words).split(" "));
    }

    private static Client connect(Credentials credentials) {
        return Client.builder()
                .endpoints(List.of(site.cluster.endpoint()))
                .credentials(credentials)
                .connectTimeout(TIMEOUT)
                .build();
    }

    @Test
    void a_service_can_register_and_call_but_nothing_else() throws Exception {
        Path file = folder.resolve("orders-password");
        assertThat(grant("orders --new-password-file " + file).out())
                .doesNotContain(Files.readString(file).strip());
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        String password = JsonParser.parseString(grant("shop -o json --calls stock orders --keys locks/shop/")
                        .out())
                .getAsJsonObject()
                .get("password")
                .getAsString();

        try (Client orders = connect(new Credentials.PasswordFile("orders", file));
                Client shop = connect(new Credentials.UserPassword("shop", password));
                DiscoveryClient provider = DiscoveryClient.of(orders, DiscoveryOptions.defaults());
                DiscoveryClient caller = DiscoveryClient.of(shop, DiscoveryOptions.defaults());
                Registration registration = provider.register(
                        RegistrationRequest.of("orders").withHost("10.0.0.7").withPort("http", 80))) {
            registration.awaitRegistered(TIMEOUT);
            assertThat(caller.service("orders").awaitPick(TIMEOUT).toString()).contains("10.0.0.7");
            shop.kv().put("locks/shop/a", "");
            shop.kv().put("discovery.followers/orders/a", "");

            for (String key : List.of(
                    "discovery/orders/instances/a",
                    "discovery/shop/settings",
                    "discovery/shop2/instances/a",
                    "discovery.followers/shop/a",
                    "locks/a")) {
                assertThatThrownBy(() -> shop.kv().put(key, "")).hasMessageContaining("permission denied");
            }
            assertThatThrownBy(() -> orders.kv().get("discovery/shop/instances/a"))
                    .hasMessageContaining("permission denied");
        }
    }

    @Test
    void a_repetition_takes_nothing_away() throws InterruptedException {
        assertThat(grant("chain --calls chain").out()).contains("readwrite  discovery.followers/chain/", "Password");

        ProgramResult again = grant("chain");

        assertThat(again.out())
                .contains("readwrite  discovery.followers/chain/")
                .doesNotContain("Password");
        assertThat(again.err()).contains("keeps its password");
    }

    @Test
    void no_argument_widens_the_grants_by_accident() throws InterruptedException {
        for (String words : List.of("root", "a b", "a/b", "a --keys x,", "a --calls ../")) {
            assertThat(grant(words).status()).as(words).isEqualTo(128);
        }
    }
}
