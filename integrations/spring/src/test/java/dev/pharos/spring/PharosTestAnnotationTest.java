package dev.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pharos.client.Client;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.test.LocalCluster;
import dev.pharos.test.PharosTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.core.env.Environment;
import org.springframework.test.annotation.DirtiesContext;

@PharosTest(
        classes = ApplicationFixture.Minimal.class,
        properties = {"spring.application.name=orders", "spring.config.import=pharos:"})
@DirtiesContext
class PharosTestAnnotationTest {
    @Test
    void the_test_has_a_server_and_its_own_properties_survive_a_refresh(
            @Autowired Client client, @Autowired Environment environment) {
        client.kv().put("config/orders/greeting", "hello");

        await().atMost(Duration.ofMinutes(1)).until(() -> "hello".equals(environment.getProperty("greeting")));
    }

    @Test
    void the_test_can_simulate_an_outage(@Autowired Client client, @Autowired LocalCluster cluster)
            throws InterruptedException {
        client.kv().put("kept", "1");

        cluster.member(0).stop();
        try {
            assertThatThrownBy(() ->
                            client.kv().withTimeout(Duration.ofMillis(200)).get("kept"))
                    .isInstanceOf(CallFailedException.class);
        } finally {
            cluster.member(0).start();
        }

        assertThat(client.kv().withTimeout(Duration.ofMinutes(1)).get("kept")).isPresent();
    }
}
