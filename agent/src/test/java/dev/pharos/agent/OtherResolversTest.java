package dev.pharos.agent;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.selection.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Compares the agent with Consul, and lets glibc ask it. */
@Timeout(240)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses a POSIX shell")
class OtherResolversTest {
    /** Id, address, port, tags and whether it passes its check. */
    private static final List<List<String>> INSTANCES = List.of(
            List.of("a", "10.0.0.1", "80", "\"v2\",\"x.y\"", "passing"),
            List.of("b", "10.0.0.2", "81", "\"v1\"", "passing"),
            List.of("c", "fd00::3", "82", "", "passing"),
            List.of("d", "10.0.0.4", "83", "\"v2\",\"down\"", "critical"));

    /**
     * Left out on purpose: Consul lacks {@code _orders._tcp} without {@code service}, and has SRV questions for any
     * node end in NOERROR.
     */
    private static final List<String> NAMES = List.of(
            "orders.service",
            "OrDeRs.service",
            "orders.service.dc1",
            "v2.orders.service",
            "V1.orders.service.dc1",
            "x.y.orders.service",
            "down.orders.service",
            "none.orders.service",
            "nothing.service",
            "_orders._tcp.service",
            "_orders._v2.service",
            "_orders._tcp.service.dc1",
            "orders.unknown");

    @Test
    @Tag("nightly")
    void the_answers_are_those_of_consul(@TempDir Path folder) throws Exception {
        TestAgent consul = TestAgent.in(folder.resolve("consul"));
        TestAgent agent = TestAgent.in(folder);
        Process process = TestAgent.startConsul(folder, consul.dnsPort(), consul.httpPort());
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("server"));
                Client client = Client.connect(cluster.endpoint())) {
            INSTANCES.forEach(instance -> registerWithBoth(instance, client, consul));
            AgentLifecycle running = agent.start(cluster.endpoint(), "--dns-domain=consul");
            try (running) {
                agent.awaitAnswer("orders.service.consul", Type.A, "10.0.0.1", "10.0.0.2");
                for (String name : NAMES) {
                    for (int type : List.of(Type.A, Type.AAAA, Type.SRV)) {
                        assertThat(summary(agent.ask(name + ".consul", type)))
                                .as("%s %s", name, Type.string(type))
                                .isEqualTo(summary(consul.ask(name + ".consul", type)));
                    }
                }
                assertThat(summary(agent.ask("nothing.node.consul", Type.A)))
                        .isEqualTo(summary(consul.ask("nothing.node.consul", Type.A)));
                assertThat(agent.lookUp("2.0.0.10.in-addr.arpa", Type.PTR))
                        .isEqualTo(consul.lookUp("2.0.0.10.in-addr.arpa", Type.PTR));
            }
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static void registerWithBoth(List<String> instance, Client client, TestAgent consul) {
        Object[] values = instance.toArray();
        String status = instance.get(4).equals("passing") ? "up" : "failing";
        client.kv()
                .put(
                        "discovery/orders/instances/" + instance.get(0),
                        "{host:'%s',ports:{p:%s},tags:[%s],weight:1,status:%s}"
                                .formatted(values[1], values[2], values[3], status));
        String entry = """
                {"Node": "n", "Address": "10.9.9.9",
                 "Service": {"Service": "orders", "ID": "%s", "Address": "%s", "Port": %s, "Tags": [%s]},
                 "Check": {"CheckID": "%1$s", "ServiceID": "%1$s", "Status": "%s"}}""".formatted(values);
        TestAgent.await(() -> assertThat(
                        consul.call("PUT", "/v1/catalog/register", entry).statusCode())
                .isEqualTo(200));
    }

    private static List<Object> summary(Message response) {
        return List.of(
                Rcode.string(response.getRcode()),
                TestAgent.texts(response, Section.ANSWER),
                TestAgent.texts(response, Section.ADDITIONAL),
                response.getSection(Section.AUTHORITY).size());
    }

    /**
     * glibc only asks port 53 of the servers in its file, so this runs in namespaces of its own, from a copy on disk.
     */
    @Test
    @Tag("long")
    void glibc_resolves_a_service(@TempDir Path folder) throws Exception {
        Prerequisites.require(
                TestAgent.run("sh", "-c", "unshare -rnm ip link set lo up && echo works")
                        .contains("works"),
                "user namespaces and the programs unshare and ip");
        TestAgent agent = TestAgent.in(folder);
        String endpoint;
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("server"));
                Client client = Client.connect(cluster.endpoint())) {
            endpoint = cluster.endpoint();
            client.kv().put("discovery/orders/instances/a", "{host:'10.0.0.1',ports:{p:1}}");
            AgentLifecycle running = agent.start(endpoint);
            try (running) {
                TestAgent.await(() -> assertThat(folder.resolve("data/copies/dc1.services"))
                        .content(ISO_8859_1)
                        .contains("10.0.0.1"));
            }
        }
        Files.writeString(folder.resolve("resolv.conf"), "nameserver 127.0.0.1\nsearch service.pharos\n");
        String script = """
                ip link set lo up && mount --bind "$1/resolv.conf" /etc/resolv.conf || exit
                "$2/bin/java" -XX:TieredStopAtLevel=1 -cp "$3" dev.pharos.agent.AgentMain --dns-addr 53 \\
                    --endpoints "$4" --advertise-host 127.0.0.1 \\
                    --data-dir "$1/data" --services-dir "$1/services.d" >"$1/log" 2>&1 &
                until getent hosts orders || ! kill -0 $! || [ $SECONDS -gt 120 ]; do sleep 0.1; done
                kill -9 $!""";
        assertThat(TestAgent.run(
                        "unshare",
                        "-rnm",
                        "bash",
                        "-c",
                        script,
                        "script",
                        folder.toString(),
                        System.getProperty("java.home"),
                        System.getProperty("java.class.path"),
                        endpoint))
                .containsPattern("10.0.0.1 +orders.service.pharos");
    }
}
