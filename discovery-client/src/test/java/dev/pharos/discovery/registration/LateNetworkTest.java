package dev.pharos.discovery.registration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Starts an application in a network namespace that gets its address only afterwards. */
@Tag("long")
final class LateNetworkTest {
    private static final String ADDRESS = "192.0.2.7";

    @Test
    void an_instance_gets_no_calls_until_its_machine_has_an_address() throws IOException, InterruptedException {
        List<String> command = Prerequisites.withoutNetwork(
                TestJvm.command(Application.class.getName()),
                Prerequisites.program("ip").toString());

        Process application =
                new ProcessBuilder(command).redirectErrorStream(true).start();

        assertThat(new String(application.getInputStream().readAllBytes(), UTF_8))
                .contains("ports without a network: {}", "address with a network: " + ADDRESS + ":8080");
    }

    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            DiscoveryClient discovery = DiscoveryClient.connect(ADDRESS + ":2379");
            Registration registration = discovery.register("orders", 8080, Duration.ofSeconds(10));
            System.out.println(
                    "ports without a network: " + registration.instance().ports());

            new ProcessBuilder(arguments[0], "link", "set", "lo", "up").start().waitFor();
            new ProcessBuilder(arguments[0], "address", "add", ADDRESS + "/32", "dev", "lo")
                    .start()
                    .waitFor();
            Await.until(() -> !registration.instance().ports().isEmpty());

            System.out.println(
                    "address with a network: " + registration.instance().address());
            Runtime.getRuntime().halt(0);
        }
    }
}
