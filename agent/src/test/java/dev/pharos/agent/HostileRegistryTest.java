package dev.pharos.agent;

import static dev.pharos.agent.TestAgent.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.embedded.LocalCluster;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Type;

/** Services write the records that cost an agent the most memory. The agent is a process with a small heap. */
@Timeout(300)
@Tag("long")
final class HostileRegistryTest {
    private static final ApiClient CONSUL = ApiClient.consul();
    private static final ApiClient EUREKA = ApiClient.eureka();

    private static LocalCluster cluster;
    private static RawClient direct;
    private static TestAgent agent;
    private static Process process;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = LocalCluster.start(folder.resolve("server"), "--unsafe-no-fsync");
        direct = RawClient.connect(cluster.endpoint());
        agent = TestAgent.in(folder);
        process = agent.startProcess(cluster.endpoint(), CONSUL.flag(), EUREKA.flag());
        await(() -> CONSUL.get("catalog/services").json());
    }

    @AfterAll
    static void stop() throws InterruptedException {
        process.destroyForcibly().waitFor();
        direct.close();
        cluster.close();
    }

    private static void putMany(String prefix, int count, String value) {
        for (int first = 0; first < count; first += 10) {
            direct.putAll(
                    IntStream.range(first, first + 10).mapToObj(i -> prefix + i).toList(), value);
        }
    }

    private static double metric(String name) throws Exception {
        return agent.call("GET", "/metrics", "")
                .body()
                .lines()
                .filter(line -> line.startsWith("pharos_agent_" + name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .findAny()
                .orElseThrow();
    }

    @Test
    void other_services_stay_in_dns_and_in_all_lists() throws Exception {
        String tags = IntStream.range(0, 10_000).mapToObj(i -> "t" + i).collect(Collectors.joining(",", "[", "]"));
        String checks = IntStream.range(0, 30)
                .mapToObj(i -> "{\"CheckID\":\"c" + i + "\",\"Status\":\"passing\"}")
                .collect(Collectors.joining(","));
        String origin = "{\"consul\":{\"Service\":{\"Name\":\"checks\",\"Tags\":[\"" + "x".repeat(25_000)
                + "\"]},\"Checks\":[" + checks + "]}}";
        for (int i = 0; i < 100; i++) {
            direct.put("discovery/a-large/instances/" + i, "x".repeat(1_400_000));
        }
        putMany("discovery/tags/instances/", 200, "{host:h,ports:{http:80},tags:" + tags + "}");
        putMany(
                "discovery/escapes/instances/",
                1500,
                "{host:h,ports:{http:80},metadata:{m:'" + "&".repeat(60_000) + "'}}");
        putMany("discovery/checks/instances/", 100, "{host:h,ports:{http:80},origin:'" + origin + "'}");
        direct.put("discovery/payments/instances/a", TestSite.instance("10.0.0.1"));

        agent.awaitAnswer("payments.service.pharos", Type.A, "10.0.0.1");
        process.destroyForcibly().waitFor();
        direct.put("discovery/payments/instances/a", TestSite.instance("10.0.0.3"));
        process = agent.startProcess(cluster.endpoint(), CONSUL.flag(), EUREKA.flag());

        agent.awaitAnswer("payments.service.pharos", Type.A, "10.0.0.3");
        ApiClient.Answer all = CONSUL.get("health/state/any?consistent");
        assertThat(all.at("ServiceName")).contains("payments");
        assertThat(all.headers().firstValue("X-Pharos-Truncated")).isPresent();
        assertThat(EUREKA.with("Accept", "application/xml").get("apps").body()).contains("PAYMENTS");
        assertThat(metric("service_truncated{service=\"escapes\"}")).isOne();
        assertThat(metric("memory_bytes{part=\"registry\"}"))
                .isLessThan(metric("memory_limit_bytes{part=\"registry\"}"));
    }

    @Test
    void registrations_are_charged_for_their_checks() {
        String registration =
                "{'Name':'headers','ID':'i%d','Check':{'TTL':'1h','Header':[" + "{},".repeat(5000) + "{}]}}";

        assertThat(IntStream.range(0, 30)
                        .map(i -> CONSUL.send("PUT", "agent/service/register", registration.formatted(i))
                                .status()))
                .startsWith(200)
                .endsWith(429);
    }

    @Test
    void a_delta_that_has_outgrown_its_memory_lists_all_instances() throws Exception {
        direct.put("discovery/quiet/instances/a", TestSite.instance("10.0.0.2"));
        await(() -> assertThat(EUREKA.get("apps").body()).contains("QUIET"));

        for (int round = 0; round < 5; round++) {
            String prefix = "discovery/churn" + round + "/instances/";
            putMany(prefix, 10, "{host:h,ports:{http:80},metadata:{m:'" + "x".repeat(30_000) + "'}}");
            await(() -> assertThat(EUREKA.get("apps/" + prefix.split("/", -1)[1] + "/9")
                            .status())
                    .isEqualTo(200));
        }

        assertThat(metric("memory_bytes{part=\"eureka-changes\"}"))
                .isBetween(1e6, metric("memory_limit_bytes{part=\"eureka-changes\"}"));
        assertThat(EUREKA.get("apps/delta").body()).contains("QUIET");
    }
}
