package dev.pharos.spring.samples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpServer;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.server.embedded.LocalMemberAddress;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the applications in framework-apps with the properties that docs/use/frameworks.md shows. */
@Tag("nightly")
@Timeout(1200)
class FrameworksTest extends AgentFixture {
    private final int stockPort = LocalMemberAddress.reservePort();
    private final int secondStockPort = LocalMemberAddress.reservePort();
    private final int ordersPort = LocalMemberAddress.reservePort();
    private final String orders = "http://127.0.0.1:" + ordersPort;

    @ParameterizedTest
    @ValueSource(strings = {"Consul's API", "Eureka's API"})
    void quarkus_registers_calls_by_name_and_notices_a_stopped_instance(String api) throws Exception {
        Program stock = quarkus(stockPort, documented("Register a Quarkus service"));
        awaitRegistered(stockPort);
        quarkus(
                ordersPort,
                documented("Call from Quarkus through " + api) + "quarkus.stork.stock.service-registrar.enabled=false");

        assertCallsFollowRegistry(stock);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Consul's API", "Eureka's API"})
    void micronaut_registers_calls_by_name_and_notices_a_stopped_instance(String api) throws Exception {
        Program stock = micronaut("stock", stockPort, api);
        awaitRegistered(stockPort);
        micronaut("orders", ordersPort, api);

        assertCallsFollowRegistry(stock);
    }

    @Test
    void dubbo_registers_calls_by_interface_and_notices_a_crashed_provider() throws Exception {
        Program stock = dubbo("stock", "dubbo.protocol.port=" + stockPort);
        // Dubbo's extension can overwrite a provider that registers during a subscription with its older list.
        awaitDubboProvider();
        dubbo("orders", "dubbo.consumer.check=false http.port=" + ordersPort);
        awaitCallsTo(stockPort);

        dubbo("stock", "dubbo.protocol.port=" + secondStockPort);
        awaitCallsTo(stockPort, secondStockPort);

        stock.kill();
        // Dubbo avoids a broken connection even without a registry, so successful calls alone would prove nothing.
        await().untilAsserted(() -> assertThat(get(orders + "/instances")).isEqualTo("[" + secondStockPort + "]"));
        awaitCallsTo(secondStockPort);
    }

    /** Adds a second instance that uses no framework, and then stops the first instance. */
    private void assertCallsFollowRegistry(Program stock) throws Exception {
        awaitCallsTo(stockPort);
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), secondStockPort);
        HttpServer second = HttpServer.create(address, 0);
        second.createContext("/port", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody()
                        .write(Integer.toString(secondStockPort).getBytes(StandardCharsets.UTF_8));
            }
        });
        second.start();
        try {
            String registration = "{'Name':'stock','ID':'second','Port':" + secondStockPort + "}";
            send(consul, "PUT", "/v1/agent/service/register", registration, "*/*");
            awaitCallsTo(stockPort, secondStockPort);

            stock.stop();
            awaitRegistered(secondStockPort);
            awaitCallsTo(secondStockPort);
        } finally {
            second.stop(0);
        }
    }

    private void awaitRegistered(int port) {
        String url = "http://127.0.0.1:" + consul + "/v1/health/service/stock?passing";
        await().untilAsserted(() -> assertThat(JsonParser.parseString(get(url)).getAsJsonArray())
                .map(entry -> entry.getAsJsonObject().getAsJsonObject("Service"))
                .map(service -> service.get("Port").getAsInt())
                .containsExactly(port));
    }

    private void awaitDubboProvider() {
        try (Client client = Client.connect(cluster.clientUrl())) {
            await().until(() -> client.kv()
                    .scan(Get.prefix("/dubbo/app.Application%24Stock/providers/"))
                    .findAny()
                    .isPresent());
        }
    }

    /** Waits until ten consecutive calls succeed, and reach exactly the instances with these ports. */
    private void awaitCallsTo(Integer... ports) {
        List<String> expected = Stream.of(ports).map(Object::toString).toList();
        await().untilAsserted(() -> assertThat(
                        Stream.generate(() -> get(orders + "/call")).limit(10))
                .as("the responses; the logs are in %s", folder)
                .hasSameElementsAs(expected));
    }

    /** Returns the first block of properties after a heading of the page, with the ports of this test. */
    private String documented(String heading) throws IOException {
        Matcher block = Pattern.compile("(?s)# " + Pattern.quote(heading) + "\n.*?```properties\n(.*?)```")
                .matcher(Files.readString(Path.of("../../docs/use/frameworks.md")));
        assertThat(block.find()).as(heading).isTrue();
        int etcd = URI.create(cluster.clientUrl()).getPort();
        return block.group(1)
                .replaceAll("\\b8500\\b", Integer.toString(consul))
                .replaceAll("\\b8761\\b", Integer.toString(eureka))
                .replaceAll("\\b2379\\b", Integer.toString(etcd));
    }

    private Program quarkus(int port, String properties) throws IOException {
        return launch(
                properties + " quarkus.http.host=127.0.0.1 quarkus.http.port=" + port,
                "-jar",
                "../framework-apps/quarkus/target/quarkus-app/quarkus-run.jar");
    }

    private Program micronaut(String name, int port, String api) throws IOException {
        return launchModule("micronaut", documented("Micronaut with " + api) + """
                micronaut.application.name=%s micronaut.server.host=127.0.0.1 micronaut.server.port=%d
                """.formatted(name, port));
    }

    private Program dubbo(String name, String properties) throws IOException {
        // Dubbo listens on all interfaces if its host is "localhost" or "127.0.0.1", but accepts an alias.
        Path hosts = Files.writeString(Files.createTempFile(folder, "hosts", ""), "127.0.0.1 stock.test localhost\n");
        return launchModule("dubbo", documented("Dubbo") + """
                dubbo.application.name=%s dubbo.application.qos-enable=false
                dubbo.protocol.name=dubbo dubbo.protocol.host=stock.test jdk.net.hosts.file=%s %s
                """.formatted(name, hosts, properties));
    }

    private Program launchModule(String module, String properties) throws IOException {
        Path target = Path.of("../framework-apps", module, "target");
        String libraries = Files.readString(target.resolve("libraries")).strip();
        return launch(properties, "-cp", target.resolve("classes") + File.pathSeparator + libraries, "app.Application");
    }

    /** Starts a JVM with system properties, which are separated by white space. */
    private Program launch(String properties, String... arguments) throws IOException {
        Stream<String> options = Stream.of(properties.strip().split("\\s+")).map(property -> "-D" + property);
        return start(Stream.concat(options, Stream.of(arguments)).toList());
    }
}
