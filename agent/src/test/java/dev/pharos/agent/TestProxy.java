package dev.pharos.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.proxy.ServerProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** The etcd endpoint of an agent in this JVM, without the agent's other parts. */
record TestProxy(int port, int metricsPort, AgentLifecycle parts) implements AutoCloseable {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Puts an agent that follows all keys in front of the servers of other modules' tests. */
    public static final class FollowingAll implements ServerProxy.Factory {
        @Override
        public ServerProxy start(String serverEndpoint) {
            TestProxy proxy = TestProxy.start(serverEndpoint, "--follow", "");
            proxy.awaitMetric("live_views", 1);
            return new ServerProxy(proxy.endpoint(), proxy::close);
        }

        @Override
        public ServerProxy startProcess(String serverEndpoint, Path folder) {
            try {
                TestAgent agent = TestAgent.in(folder.resolve("agent"));
                Process process = agent.startProcess(serverEndpoint);
                TestAgent.await(
                        () -> assertThat(get(agent.etcdPort(), "/health").statusCode())
                                .isEqualTo(200));
                return new ServerProxy(
                        "127.0.0.1:" + agent.etcdPort(),
                        OptionalLong.of(process.pid()),
                        () -> process.destroyForcibly().onExit().join());
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    static TestProxy start(String endpoints, String... flags) {
        int port = FreePort.next();
        int metricsPort = FreePort.next();
        List<String> arguments = new ArrayList<>(List.of("--endpoints=" + endpoints, "--metrics-addr=" + metricsPort));
        arguments.addAll(List.of(flags));
        AgentOptions options = AgentCommand.parse(arguments).getCommand();
        AgentLifecycle parts = new AgentLifecycle();
        try {
            parts.start(() -> parts.openEndpoint(
                    options.endpoint,
                    "127.0.0.1:" + port,
                    options.cluster.connectForProxy(endpoints),
                    options.dataDir));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return new TestProxy(port, metricsPort, parts);
    }

    String endpoint() {
        return "127.0.0.1:" + port;
    }

    static HttpResponse<String> get(int port, String path) throws IOException, InterruptedException {
        return HTTP.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .build(),
                BodyHandlers.ofString());
    }

    /** Returns a value from the metrics at a port. */
    static long metric(int port, String name) throws IOException, InterruptedException {
        return get(port, "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow();
    }

    long metric(String suffix) throws IOException, InterruptedException {
        return metric(metricsPort, "pharos_agent_proxy_" + suffix);
    }

    void awaitMetric(String suffix, long expected) {
        TestAgent.await(() -> assertThat(metric(suffix)).as(suffix).isEqualTo(expected));
    }

    @Override
    public void close() {
        parts.close();
    }
}
