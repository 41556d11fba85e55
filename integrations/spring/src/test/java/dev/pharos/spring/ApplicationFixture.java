package dev.pharos.spring;

import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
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

/** A server with an empty store for each test, and real applications that use it. */
abstract class ApplicationFixture {
    static {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
        Awaitility.setDefaultPollInterval(Duration.ofMillis(10));
    }

    LocalCluster cluster;
    Client client;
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
        client = Client.connect(cluster.clientUrl());
    }

    @AfterEach
    void stopAll() {
        applications.forEach(ConfigurableApplicationContext::close);
        client.close();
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
        ConfigurableApplicationContext context = builder.registerShutdownHook(false)
                .properties("spring.application.name=orders", "pharos.endpoints=" + cluster.clientUrl())
                .run(Stream.of(properties).map(property -> "--" + property).toArray(String[]::new));
        applications.push(context);
        return context;
    }
}
