package dev.pharos.haproxy.whole;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.agent.AgentMain;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationOptions.Lifetime;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.haproxy.rig.RealHaproxy;
import dev.pharos.haproxy.rig.TemplateProcess;
import dev.pharos.haproxy.rig.TestWebServer;
import dev.pharos.haproxy.rig.Traffic;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.JavaProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients call through the HAProxy of one site. Its agent imports from another site, over a round trip of 200 ms. */
@Timeout(240)
@Tag("long")
final class SitesTest {
    private static final String SERVICE = "orders";
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final int VISITORS = 4;

    @TempDir
    private Path folder;

    /** A web server that registers itself. The arguments are the registry's address and the server's name. */
    static final class Instance {
        public static void main(String[] arguments) {
            TestWebServer server = TestWebServer.start(arguments[1]);
            Registration unused = DiscoveryClient.connect(arguments[0])
                    .register(RegistrationRequest.of(SERVICE)
                            .withId(server.name())
                            .withHost("127.0.0.1")
                            .withPort("http", server.port())
                            // The registry must not notice the end of this one, as if its machine had failed.
                            .withLifetime(
                                    server.name().equals("lasting") ? Lifetime.OTHER_PROCESS : Lifetime.THIS_PROCESS)
                            .withTtl(server.name().equals("lasting") ? Duration.ofHours(1) : TTL));
        }
    }

    @Test
    @SuppressWarnings("try") // Some resources only need to run.
    void a_drained_site_loses_no_call_and_a_dead_one_is_replaced() throws Exception {
        RealHaproxy.program();
        try (LocalCluster near = LocalCluster.start(folder.resolve("near"));
                LocalCluster far = LocalCluster.start(folder.resolve("far"));
                DiscoveryClient here = DiscoveryClient.connect(near.endpoint());
                DiscoveryClient there = DiscoveryClient.connect(far.endpoint());
                FaultInjectingProxy line = FaultInjectingProxy.forServer(far.endpoint());
                JavaProcess agent = startAgent(near, line);
                JavaProcess remote = startInstance(far, "remote");
                JavaProcess one = startInstance(near, "one");
                JavaProcess two = startInstance(near, "two");
                TemplateProcess proxy = TemplateProcess.start(
                        folder.resolve("home"), near.endpoint(), "--drain=2s", "--reload-every=1s")) {
            line.delay(() -> Duration.ofMillis(100));
            set(there, "export", "true");
            set(here, "failover", "far");
            set(here, "return-time", "0s");
            Await.until(
                    "all instances are known",
                    () -> here.service(SERVICE).sites().stream()
                                    .mapToInt(site -> site.available())
                                    .sum()
                            == 3);
            proxy.awaitServers(SERVICE, Set.of("one", "two"));

            try (Traffic traffic = Traffic.start(proxy.port(), SERVICE, VISITORS)) {
                set(here, "site-drained", "true");
                proxy.awaitServers(SERVICE, Set.of("remote"));
                set(here, "site-drained", "false");
                proxy.awaitServers(SERVICE, Set.of("one", "two"));
                traffic.awaitAnswers(100);
                assertThat(traffic.failures()).isEmpty();
            }

            long began = System.nanoTime();
            one.kill();
            two.kill();
            proxy.awaitServers(SERVICE, Set.of("remote"));
            System.out.printf(
                    "With a TTL of %d s, the other site had all calls %d ms after the instances died.%n",
                    TTL.toSeconds(), Duration.ofNanos(System.nanoTime() - began).toMillis());
            try (Traffic traffic = Traffic.start(proxy.port(), SERVICE, VISITORS);
                    JavaProcess three = startInstance(near, "three")) {
                proxy.awaitServers(SERVICE, Set.of("three"));
                assertThat(traffic.failures()).isEmpty();
            }

            try (JavaProcess lasting = startInstance(near, "lasting")) {
                proxy.awaitServers(SERVICE, Set.of("lasting"));
                Await.until(
                        "the registry has only this instance",
                        () -> here.service(SERVICE).sites().get(0).available() == 1);
                lasting.kill();
                proxy.awaitServers(SERVICE, Set.of("remote"));
                assertThat(here.service(SERVICE).sites().get(0).share())
                        .as("the share in the registry")
                        .isOne();
            }
        }
    }

    private JavaProcess startInstance(LocalCluster site, String name) {
        return JavaProcess.start(Instance.class, folder.resolve(name + ".log"), site.endpoint(), name);
    }

    private JavaProcess startAgent(LocalCluster site, FaultInjectingProxy line) {
        return JavaProcess.start(
                AgentMain.class,
                folder.resolve("agent.log"),
                "--site=near",
                "--endpoints=" + site.endpoint(),
                "--import=far=" + line.endpoint(),
                "--data-dir=" + folder.resolve("agent"),
                "--services-dir=" + folder.resolve("services.d"),
                "--dns-addr=off",
                "--http-addr=off",
                "--listen-addr=off");
    }

    private static void set(DiscoveryClient site, String setting, String value) {
        site.admin().updateSettings(SERVICE, before -> {
            Map<String, String> values = new HashMap<>(before.values());
            values.put(setting, value);
            return new ServiceSettings(values);
        });
    }
}
