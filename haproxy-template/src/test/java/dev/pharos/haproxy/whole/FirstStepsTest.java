package dev.pharos.haproxy.whole;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.haproxy.command.HaproxyTemplateCommands;
import dev.pharos.haproxy.rig.RealHaproxy;
import dev.pharos.haproxy.rig.TemplateProcess;
import dev.pharos.haproxy.rig.TestHttpClient;
import dev.pharos.haproxy.rig.TestWebServer;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.port.FreePort;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Follows {@code docs/use/haproxy.md} like a new user. */
@Timeout(300)
@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses a POSIX shell")
final class FirstStepsTest {
    private static final Path PAGE = Path.of(System.getProperty("basedir", "."), "..", "docs", "use", "haproxy.md");

    @TempDir
    private Path folder;

    /** Runs the commands of the block that writes this template, with another folder and another port. */
    private Path write(String template, int port) throws IOException, InterruptedException {
        String block = Arrays.stream(Files.readString(PAGE).split("(?m)^```$"))
                .filter(part -> part.contains("cat >/tmp/templates/" + template))
                .findFirst()
                .orElseThrow();
        String script = block.substring(0, block.lastIndexOf("\nEND\n") + 5)
                .replace("8090", "" + port)
                .replace("/tmp/templates", folder.resolve("templates").toString());
        Files.createDirectories(folder.resolve("templates"));
        Process shell =
                new ProcessBuilder("/bin/sh", "-e", "-c", script).inheritIO().start();
        assertThat(shell.waitFor()).isZero();
        return folder.resolve("templates").resolve(template);
    }

    @Test
    void a_request_in_progress_finishes_when_the_program_is_stopped() throws Exception {
        RealHaproxy.program();
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("server"));
                Client registry = Client.connect(cluster.endpoint());
                TestWebServer server = TestWebServer.start("a");
                TemplateProcess process = TemplateProcess.start(folder.resolve("home"), cluster.endpoint());
                TestHttpClient client = new TestHttpClient(process.port(), "shop")) {
            String instance = "{\"host\":\"127.0.0.1\",\"ports\":{\"http\":%d}}".formatted(server.port());
            registry.kv().put("discovery/shop/instances/a", instance);
            process.awaitServers("shop", Set.of("a"));
            FutureTask<String> response = new FutureTask<>(() -> client.get("/slow"));
            new Thread(response).start();
            server.awaitSlowRequest();

            new Thread(process::close).start();
            Await.until(
                    "HAProxy accepts no requests", () -> !process.visit("shop").contains("a"));
            server.letSlowGo();

            assertThat(response.get()).isEqualTo("a");
        }
    }

    @Test
    void a_documented_template_creates_its_files_and_waits_for_its_port() throws Exception {
        RealHaproxy.program();
        ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        int port = taken.getLocalPort();
        Path template = write("own.cfg", port);
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("server"));
                DiscoveryClient discovery = DiscoveryClient.connect(cluster.endpoint());
                TestWebServer server = TestWebServer.start("a");
                TemplateProcess process = TemplateProcess.start(
                        folder.resolve("my home"),
                        cluster.endpoint(),
                        "--template=" + template,
                        "--set=trusted-proxies=10.0.0.0/8 127.0.0.1")) {
            process.awaitStatus(
                    "frontend notice needs 127.0.0.1:" + port + ", but HAProxy cannot listen on the address");
            taken.close();
            process.awaitStatus("\"healthy\": true");
            // A service that is registered later is reachable, too.
            Registration shop = discovery.register(RegistrationRequest.of("shop")
                    .withId("a")
                    .withHost("127.0.0.1")
                    .withPort("http", server.port()));
            process.awaitServers("shop", Set.of("a"));
            try (TestHttpClient client = new TestHttpClient(port)) {
                assertThat(client.get("/")).isEqualTo("open");
            }
            try (TestHttpClient proxy = new TestHttpClient(process.port(), "shop")) {
                assertThat(proxy.get("/proto", "X-Forwarded-Proto: https")).isEqualTo("https");
            }
            assertThat(process.home().resolve("503.http")).content().contains("Back soon");
            shop.close();
        }
    }

    @Test
    void an_unreachable_registry_is_reported_with_advice() {
        String endpoint = "http://127.0.0.1:" + FreePort.next();
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said, true);
        String[] words = {"check", "--patience=4s", "--endpoints=" + endpoint, "--home=" + folder.resolve("home")};
        assertThat(HaproxyTemplateCommands.execute(words, out, out)).isOne();
        assertThat(said.toString())
                .startsWith("the registry at " + endpoint + " does not respond")
                .contains("--endpoints", "Connection refused");
    }
}
