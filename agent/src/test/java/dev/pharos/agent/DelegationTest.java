package dev.pharos.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.internal.ConsumerAck;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.TestApplications;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Type;

/** What the agent tells the cluster about its clients, with the permissions of its preset. */
@Timeout(120)
@Tag("long")
final class DelegationTest {
    private static final String DRAINING = "{host:'10.0.0.1',ports:{http:80},status:draining}";

    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    private final ApiClient consul = ApiClient.consul();
    private final ApiClient eureka = ApiClient.eureka();
    private TestAgent agent;
    private Client operator;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        String endpoint = resources
                .push(LocalCluster.start(folder.resolve("server"), "--bcrypt-cost=4"))
                .endpoint();
        List<String> services = List.of("dns", "cached", "consul", "eureka", "unused");
        String credentials = TestAgent.addApplication(folder, endpoint, "agent", Map.of(Grant.CALLS, services));
        operator = resources.push(TestAgent.operator(endpoint));
        operator.kv().put("discovery/cached/settings", "{'dns-ttl':'1h'}");
        services.forEach(service -> put(service, "{host:'10.0.0.1',ports:{http:80}}"));
        agent = TestAgent.in(folder);
        resources.push(agent.start(endpoint, credentials, consul.flag(), eureka.flag()));
    }

    private long put(String service, String record) {
        return operator.kv()
                .put("discovery/" + service + "/instances/a", record)
                .revision();
    }

    private OptionalLong acknowledged(String service) {
        return operator.kv().get(Get.prefix("discovery.consumers/" + service + "/")).keyValues().stream()
                .mapToLong(pair -> ConsumerAck.parse(pair.value().toUtf8()).revision())
                .min();
    }

    private static void lookUp(ApiClient api, String path) throws Exception {
        String login = TestApplications.ROOT + ":" + TestApplications.passwordOf(TestApplications.ROOT);
        List<String> headers =
                List.of("Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
        assertThat(new ApiClient(api.port(), api.base(), headers).get(path).status())
                .isEqualTo(200);
    }

    @Test
    void a_drain_is_acknowledged_only_when_the_caches_of_the_clients_have_expired() throws Exception {
        List<String> cachedForLong = List.of("cached", "consul", "eureka");
        Await.until(() -> {
            agent.awaitAnswer("dns.service.pharos", Type.A, "10.0.0.1");
            agent.awaitAnswer("cached.service.pharos", Type.A, "10.0.0.1");
            lookUp(consul, "health/service/consul");
            lookUp(eureka, "apps/EUREKA");
            return acknowledged("dns").isPresent()
                    && cachedForLong.stream()
                            .allMatch(service -> acknowledged(service).isPresent());
        });
        Map<String, Long> drains = Maps.toMap(cachedForLong, service -> put(service, DRAINING));

        long drain = put("dns", DRAINING);

        Await.until(() -> acknowledged("dns").orElse(0) >= drain);
        drains.forEach((service, revision) ->
                assertThat(acknowledged(service).orElseThrow()).isLessThan(revision));
        assertThat(acknowledged("unused")).isEmpty();
    }

    @Test
    void an_instance_that_loses_its_agent_is_only_suspect() {
        FaultInjectingProxy proxy = resources.push(FaultInjectingProxy.forServer("127.0.0.1:" + agent.etcdPort()));
        DiscoveryClient discovery =
                resources.push(DiscoveryClient.of(resources.push(TestAgent.operator(proxy.endpoint()))));
        discovery
                .register(RegistrationRequest.of("orders")
                        .withId("a")
                        .withPort("http", 80)
                        .withTtl(Duration.ofMinutes(10))
                        .withDrainTimeout(Duration.ZERO))
                .registered()
                .join();
        // The client reports the proxy one round trip after its first request.
        Await.until(() -> discovery.service("orders").snapshot().size() == 1);
        discovery.service("orders").syncAsync().join();
        resources.push(proxy::heal);

        proxy.dropRequests();
        proxy.breakConnections();

        Await.until(() -> operator.kv()
                .get("discovery/orders/instances/a")
                .orElseThrow()
                .value()
                .toUtf8()
                .contains("suspect"));
    }
}
