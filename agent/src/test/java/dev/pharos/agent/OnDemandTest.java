package dev.pharos.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Type;

/** DNS with a registry that is too large to be copied. */
@Timeout(120)
@Tag("long")
final class OnDemandTest {

    private static final String INSTANCE = "{host:'10.0.0.%d',ports:{p:1},metadata:{node:'far'},tags:['blue']}";

    @Test
    void only_the_services_that_were_asked_for_are_followed_and_kept(@TempDir Path folder) throws Exception {
        TestAgent agent = TestAgent.in(folder);
        try (LocalCluster cluster =
                        LocalCluster.start(folder.resolve("server"), "--unsafe-no-fsync", "--bcrypt-cost=4");
                Client client = TestAgent.operator(cluster.endpoint())) {
            String credentials = TestAgent.addApplication(folder, cluster.endpoint(), "agent", Map.of());
            client.kv().put("discovery/orders/instances/a", INSTANCE.formatted(1));
            client.kv().put("discovery/unasked/instances/a", INSTANCE.formatted(2));
            AgentLifecycle first = agent.start(cluster.endpoint(), credentials, "--copy-up-to=2");
            try (first) {
                agent.awaitAnswer("far.node.pharos", Type.A, "10.0.0.1", "10.0.0.2");

                client.kv().put("discovery/Stock.eu/instances/a", INSTANCE.formatted(3));

                // A name with capitals may stay followed, because a question in lower case wouldn't find it.
                TestAgent.await(() ->
                        assertThat(agent.lookUp("far.node.pharos", Type.A)).isSubsetOf("SERVFAIL", "10.0.0.3"));
                checkQuestions(agent, client);
            }
            cluster.member(0).stop();

            AgentLifecycle second = agent.start(cluster.endpoint(), credentials, "--copy-up-to=2");
            try (second) {
                agent.awaitAnswer("blue.orders.service.pharos", Type.A, "10.0.0.1", "10.0.0.4");
                assertThat(agent.lookUp("unasked.service.pharos", Type.A)).containsExactly("SERVFAIL");
            }

            cluster.member(0).start();
            AgentLifecycle third = agent.start(cluster.endpoint(), credentials);
            try (third) {
                agent.awaitAnswer(
                        "far.node.pharos", Type.A, "10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4", "10.0.0.5");
            }
        }
    }

    private static void checkQuestions(TestAgent agent, Client client) throws IOException {
        agent.awaitAnswer("_orders._tcp.service.pharos", Type.A, "10.0.0.1");
        assertThat(agent.lookUp("blue.Stock.eu.service.pharos", Type.A))
                .as("the first question waits for its service")
                .containsExactly("10.0.0.3");
        assertThat(agent.lookUp("a/b.service.pharos", Type.A)).containsExactly("NXDOMAIN");
        assertThat(agent.lookUp("later.service.pharos", Type.A)).containsExactly("NXDOMAIN");

        client.kv().put("discovery/orders/instances/b", INSTANCE.formatted(4));
        client.kv().put("discovery/later/instances/a", INSTANCE.formatted(5));

        agent.awaitAnswer("orders.service.pharos", Type.A, "10.0.0.1", "10.0.0.4");
        agent.awaitAnswer("later.service.pharos", Type.A, "10.0.0.5");
    }
}
