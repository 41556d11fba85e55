package dev.pharos.spring;

import dev.pharos.client.Client;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.internal.ApplicationRole.Preset;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testservers.TestApplications;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/** A new server with authentication for each test, and real applications that use it with their credentials. */
abstract class ApplicationFixture {
    static {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
        Awaitility.setDefaultPollInterval(Duration.ofMillis(10));
    }

    LocalCluster cluster;

    /** The operator's client, which is logged in as root. */
    Client client;

    @TempDir
    private Path credentialsDirectory;

    private TestApplications accounts;
    private Path ordersCredentials;
    private final Deque<ConfigurableApplicationContext> applications = new ArrayDeque<>();

    /** Only what the starter needs, which starts several times faster than all of Spring Boot. */
    @ImportAutoConfiguration({
        PharosAutoConfiguration.class,
        PharosDiscoveryAutoConfiguration.class,
        RefreshAutoConfiguration.class,
        ConfigurationPropertiesRebinderAutoConfiguration.class,
        UtilAutoConfiguration.class
    })
    static class Minimal {}

    @BeforeEach
    void startServer(@TempDir Path directory) throws InterruptedException {
        cluster = LocalCluster.start(directory, "--bcrypt-cost=4");
        accounts = TestApplications.secure(cluster.endpoint());
        ordersCredentials = addApplication("orders");
        client = Client.builder()
                .credentialsFile(credentialsOf(TestApplications.ROOT))
                .build();
    }

    /** Creates an application, and returns its credentials file. */
    Path addApplication(String name) {
        accounts.add(name, Preset.SERVICE, Map.of());
        return credentialsOf(name);
    }

    private Path credentialsOf(String name) {
        return TestApplications.credentials(credentialsDirectory, name, cluster.endpoint());
    }

    /** Extends the permissions of the application named orders. */
    void grant(Grant grant, String... values) {
        accounts.add("orders", Preset.SERVICE, Map.of(grant, List.of(values)));
    }

    @AfterEach
    void stopAll() {
        applications.forEach(ConfigurableApplicationContext::close);
        client.close();
        accounts.close();
        cluster.close();
    }

    /** Starts an application named orders without a web server. */
    ConfigurableApplicationContext start(Class<?> beans, String... properties) {
        return run(new SpringApplicationBuilder(Minimal.class, beans).web(WebApplicationType.NONE), properties);
    }

    /** Starts an application named orders with a web server; its class enables the auto-configuration. */
    ConfigurableApplicationContext startWeb(Class<?> beans, String... properties) {
        return run(new SpringApplicationBuilder(beans).web(WebApplicationType.SERVLET), properties);
    }

    private ConfigurableApplicationContext run(SpringApplicationBuilder builder, String... properties) {
        List<String> arguments = new ArrayList<>(List.of(properties));
        // The variable PHAROS_CREDENTIALS would override a default property, even if the variable is empty.
        if (arguments.stream().noneMatch(property -> property.startsWith("pharos.credentials="))) {
            arguments.add("pharos.credentials=" + ordersCredentials);
        }
        ConfigurableApplicationContext context = builder.registerShutdownHook(false)
                .properties("spring.application.name=orders")
                .run(arguments.stream().map(property -> "--" + property).toArray(String[]::new));
        applications.push(context);
        return context;
    }
}
