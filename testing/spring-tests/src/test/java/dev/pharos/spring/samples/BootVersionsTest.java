package dev.pharos.spring.samples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalMemberAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An application on each Spring Boot, which also has the clients of Eureka, Consul and Config Server. */
@Tag("long")
@Timeout(300)
class BootVersionsTest extends ProcessFixture {
    @ParameterizedTest
    @CsvSource({"boot-3.5, eureka", "boot-4.0, consul", "boot-4.1, consul", "boot-4.2, eureka"})
    void it_registers_calls_itself_and_follows_its_configuration(String module, String other) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("data"));
                Client client = Client.connect(cluster.clientUrl())) {
            client.kv().put("config/orders/application.properties", "shop.city=Zürich");
            int port = LocalMemberAddress.reservePort();
            int nobody = LocalMemberAddress.reservePort();
            Program orders = app(module, """
                    spring.application.name=orders server.port=%d pharos.endpoints=%s
                    spring.config.import=optional:configserver:http://127.0.0.1:%d,pharos:
                    eureka.client.service-url.defaultZone=http://127.0.0.1:%3$d/eureka
                    eureka.client.refresh.enable=false
                    spring.cloud.consul.host=127.0.0.1 spring.cloud.consul.port=%3$d
                    spring.cloud.consul.discovery.register=false
                    eureka.client.enabled=%4$b spring.cloud.consul.enabled=%5$b
                    management.endpoint.health.show-details=always
                    """.formatted(
                            port, cluster.clientUrl(), nobody, other.equals("eureka"), other.equals("consul")));
            orders.awaitOutput("Registered orders");
            String root = "http://127.0.0.1:" + port;
            await().untilAsserted(() -> assertThat(get(root + "/call/orders")).endsWith(", " + port + " Zürich 0"));

            client.kv().put("config/orders/shop/days", "3");
            await().until(() -> get(root + "/shop").endsWith("Zürich 3"));
            client.kv().put("config/orders/shop/days", "three");
            await().until(() ->
                    get(root + "/actuator/health").contains("config/orders/shop/days: shop.days cannot be bound"));
            assertThat(get(root + "/shop")).endsWith("Zürich 3");
            client.kv().delete("config/orders/shop/days");
            await().until(() -> get(root + "/shop").endsWith("Zürich 0"));
        }
    }

    @Test
    void the_wrong_starter_says_which_one_to_use() throws Exception {
        String libraries = Files.readString(Path.of("../spring-apps/boot-3.5/target/libraries"))
                .replace("packaging/spring-boot3/target/spring-boot3-", "integrations/spring/target/spring-boot-");
        Program orders = app("boot-3.5", libraries, "spring.config.import=pharos:");

        assertThat(orders.process().waitFor()).isOne();
        assertThat(orders.output())
                .contains("requires Spring Boot 4.x, but the application uses 3.5.", "spring-boot3-starter-pharos")
                .doesNotContain("Caused by");
    }
}
