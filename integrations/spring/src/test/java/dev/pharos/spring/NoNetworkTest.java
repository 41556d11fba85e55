package dev.pharos.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.spring.internal.registration.PharosServiceRegistry;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts an application in a network namespace without addresses. */
@Tag("long")
final class NoNetworkTest {
    @Test
    void an_application_starts_but_attracts_no_calls_to_a_loopback_address() throws IOException, InterruptedException {
        List<String> command = Prerequisites.withoutNetwork(TestJvm.command(Application.class.getName()));

        Process application =
                new ProcessBuilder(command).redirectErrorStream(true).start();

        assertThat(new String(application.getInputStream().readAllBytes(), UTF_8))
                .contains("registered ports: {}");
    }

    static final class Application {
        private Application() {}

        public static void main(String[] arguments) {
            try (ConfigurableApplicationContext context = new SpringApplicationBuilder(ApplicationFixture.Minimal.class)
                    .web(WebApplicationType.NONE)
                    .run(
                            "--spring.application.name=orders",
                            "--pharos.endpoints=192.0.2.7:2379",
                            "--server.address=0.0.0.0",
                            "--pharos.discovery.port=8080",
                            "--pharos.discovery.timeout=1s")) {
                context.getBean(PharosServiceRegistry.class)
                        .registrations()
                        .forEach(each -> System.out.println(
                                "registered ports: " + each.instance().ports()));
            }
        }
    }
}
