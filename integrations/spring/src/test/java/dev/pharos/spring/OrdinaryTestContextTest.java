package dev.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.spring.messaging.ListenerContainer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

@SpringBootTest(
        classes = {ApplicationFixture.Minimal.class, CoordinationTest.Jobs.class, MessagingTest.Worker.class},
        properties = {"spring.application.name=orders", "spring.config.import=pharos:", "pharos.endpoints=127.0.0.1:1"})
@DirtiesContext
class OrdinaryTestContextTest {
    @Test
    void the_context_loads_without_the_configured_cluster(
            @Autowired Client client, @Autowired ListenerContainer listeners) {
        assertThat(client.endpoints()).singleElement().asString().contains("offline-in-tests");
        assertThat(listeners.isRunning()).isFalse();
    }
}
