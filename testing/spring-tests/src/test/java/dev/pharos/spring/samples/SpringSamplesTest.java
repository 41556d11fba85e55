package dev.pharos.spring.samples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalMemberAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two services, a gateway and three members, each a process of its own. */
@Tag("nightly")
@Timeout(1200)
class SpringSamplesTest extends ProcessFixture {
    private static final String NO_RETRY = "--pharos.discovery.max-retries=0";
    private static final String OPEN = "two orders are open";

    private final List<List<String>> memberCommands = new ArrayList<>();
    private final List<String> endpoints = new ArrayList<>();

    @Test
    void no_call_fails_while_instances_and_members_are_restarted_and_killed() throws Exception {
        List<Program> members = startCluster();
        int port = LocalMemberAddress.reservePort();
        Program first = application("orders");
        Program gateway = application("gateway", "--server.port=" + port);
        first.awaitOutput("Registered orders");
        Program strictShop = application("shop", NO_RETRY, "--spring.application.name=strict-shop");
        Program shop = application("shop");
        strictShop.awaitOutput("Registered strict-shop");
        shop.awaitOutput("Registered shop");
        gateway.awaitOutput("Registered gateway");
        String root = "http://127.0.0.1:" + port;
        await().until(() -> get(root + "/shop/rest").equals(OPEN));
        Future<?> unused = caller.scheduleWithFixedDelay(() -> callAll(root), 0, 20, TimeUnit.MILLISECONDS);

        // A rolling restart needs no retries, even while members die.
        members.get(0).kill();
        Program second = application("orders");
        second.awaitOutput("Registered orders");
        members.set(0, start(memberCommands.get(0)));
        first.awaitOutput("sending reminders");
        first.stop();
        second.awaitOutput("now leads orders");
        awaitMoreCalls();
        assertThat(strictShop.output()).contains("failed: 0").doesNotContain("a call failed");
        strictShop.stop();

        // A crash does.
        members.get(1).kill();
        Program third = application("orders");
        third.awaitOutput("Registered orders");
        awaitMoreCalls();
        second.kill();
        third.awaitOutput("now leads orders");

        for (Program member : members) {
            member.kill();
        }
        awaitMoreCalls();
        for (List<String> command : memberCommands) {
            start(command);
        }
        try (Client client = Client.connect(endpoints.toArray(String[]::new))) {
            await().ignoreExceptions()
                    .until(() -> client.kv().put("config/orders/status", OPEN + ", one is late") != null);
        }
        await().until(() -> get(root + "/shop/feign").endsWith("one is late"));

        assertThat(failures).isEmpty();
        assertThat(shop.output()).contains("failed: 0").doesNotContain("a call failed");
    }

    @Test
    void a_packed_application_runs_with_its_embedded_server() throws Exception {
        int port = LocalMemberAddress.reservePort();
        Program orders = application("orders", "--pharos.embedded.enabled=true", "--pharos.embedded.port=" + port);
        orders.awaitOutput("Registered orders");

        assertThat(get("http://127.0.0.1:" + port + "/ui/")).contains("<title>");
        orders.stop();
        assertThat(orders.output())
                .contains("server is listening at http://127.0.0.1:" + port, "Deregistered orders")
                .doesNotContain("ERROR");
    }

    @Test
    void the_quick_start_shows_the_code_of_the_samples() throws IOException {
        String page = Files.readString(Path.of("../../docs/start/quick-start.md"));
        String section = page.substring(page.indexOf("## Spring Boot")).split("\n## ", -1)[0];
        String sources = Files.readString(
                        Path.of("../../samples/spring/orders/src/main/java/orders/OrdersApplication.java"))
                + Files.readString(Path.of("../../samples/spring/orders/src/main/resources/application.yml"))
                + Files.readString(Path.of("../../samples/spring/shop/src/main/java/shop/ShopApplication.java"));
        List<String> blocks = Pattern.compile("```(?:java|yaml)\n(.*?)```", Pattern.DOTALL)
                .matcher(section)
                .results()
                .map(block -> block.group(1))
                .toList();

        assertThat(blocks)
                .isNotEmpty()
                .allSatisfy(block -> assertThat(sources).containsIgnoringWhitespaces(block.split("\n\n", -1)));
    }

    private void callAll(String root) {
        for (String path : List.of("/orders/status", "/shop/rest", "/shop/feign")) {
            String answer = get(root + path);
            if (!answer.startsWith(OPEN)) {
                failures.add(path + ": " + answer);
            }
        }
        calls.incrementAndGet();
    }

    private List<Program> startCluster() throws IOException {
        List<String> peers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            endpoints.add("http://127.0.0.1:" + LocalMemberAddress.reservePort());
            peers.add("http://127.0.0.1:" + LocalMemberAddress.reservePort());
        }
        List<Program> members = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            memberCommands.add(List.of(
                    "-cp",
                    System.getProperty("java.class.path"),
                    "dev.pharos.server.ServerMain",
                    "--name=m" + i,
                    "--data-dir=" + folder.resolve("m" + i),
                    "--listen-client-urls=" + endpoints.get(i),
                    "--advertise-client-urls=" + endpoints.get(i),
                    "--listen-peer-urls=" + peers.get(i),
                    "--initial-advertise-peer-urls=" + peers.get(i),
                    "--initial-cluster=m0=%s,m1=%s,m2=%s".formatted(peers.toArray())));
            members.add(start(memberCommands.get(i)));
        }
        members.forEach(member -> member.awaitOutput("ready to serve client requests"));
        return members;
    }

    private Program application(String name, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "-jar",
                "../../samples/spring/" + name + "/target/" + name + ".jar",
                "--server.address=127.0.0.1",
                "--pharos.endpoints=" + String.join(",", endpoints)));
        command.addAll(List.of(options));
        return start(command);
    }
}
