package orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pharos.client.Client;
import dev.pharos.test.PharosTest;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.web.client.RestClient;

@PharosTest(webEnvironment = WebEnvironment.RANDOM_PORT, properties = "server.address=127.0.0.1")
class OrdersApplicationTest {
    @Test
    void the_status_follows_the_configuration(@Autowired Client pharos, @Autowired DiscoveryClient discovery) {
        URI address = discovery.getInstances("orders").get(0).getUri();
        RestClient orders = RestClient.create(address);

        pharos.kv().put("config/orders/status", "closed");

        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(status(orders)).isEqualTo("closed"));
    }

    private static String status(RestClient orders) {
        return orders.get().uri("/status").retrieve().body(String.class);
    }
}
