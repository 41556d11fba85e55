package dev.pharos.spring.internal.connection;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.Client;
import dev.pharos.client.ClientBuilder;
import dev.pharos.client.metrics.ClientMetrics;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplicationRunListener;
import org.springframework.boot.bootstrap.BootstrapRegistry;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Creates the clients of one application, and starts its embedded server for the first of them. It lives in the
 * bootstrap context, because imported configuration needs a client before there are beans. Thread-safe.
 */
public final class ClientFactory implements AutoCloseable {
    private static final String SERVER_CLASS = "dev.pharos.test.LocalCluster";

    /** The name cannot be resolved, and explains the failure of each call. */
    private static final String OFFLINE_URL = "http://offline-in-tests.use-PharosTest.invalid:2379";

    /** Spring's test framework creates its contexts, including slices, on the thread of the test. */
    private final boolean isTest = StackWalker.getInstance()
            .walk(frames -> frames.anyMatch(frame ->
                    frame.getClassName().equals("org.springframework.boot.test.context.SpringBootContextLoader")));

    @GuardedBy("this")
    private final List<Client> clients = new ArrayList<>();

    @GuardedBy("this")
    private @Nullable EmbeddedServer server;

    private volatile Consumer<Throwable> failureListener = failure -> {};

    /**
     * Creates a client, which connects on first use and is closed with this factory at the latest.
     *
     * @throws PharosStartupException if a property is invalid, or the embedded server can't start
     */
    public synchronized Client create(PharosProperties properties, Binder binder, ClientMetrics metrics) {
        try {
            ClientBuilder builder = Client.builder()
                    .callTimeout(properties.callTimeout())
                    .metrics(metrics)
                    .cacheDirectory(properties.cacheDirectory());
            if (properties.embedded().enabled()) {
                builder.endpoints(List.of(embeddedServer(properties.embedded()).url()));
            } else if (isOffline(properties)) {
                builder.endpoints(List.of(OFFLINE_URL));
            } else {
                builder.endpoints(properties.endpoints());
                if (StringUtils.hasText(properties.credentials())) {
                    builder.credentialsFile(Path.of(properties.credentials()));
                } else if (properties.endpoints().isEmpty()) {
                    builder.endpoints(List.of("http://localhost:2379"));
                }
                properties.tls().toOptions().ifPresent(builder::tls);
                properties.auth().toCredentials().ifPresent(builder::credentials);
            }
            Optional.ofNullable(properties.namespace()).ifPresent(builder::namespace);
            properties.applicationName(binder).ifPresent(builder::application);
            Client client = builder.build();
            clients.add(client);
            return client;
        } catch (IllegalArgumentException invalid) {
            throw new PharosStartupException(
                    "The Pharos connection settings are invalid: " + invalid.getMessage(),
                    "Correct PHAROS_CREDENTIALS, pharos.application, pharos.endpoints, pharos.tls.* or pharos.auth.*.",
                    invalid);
        }
    }

    /** Returns whether this is a test that has asked for no server. It could otherwise lead a shared environment. */
    public boolean isOffline(PharosProperties properties) {
        return isTest && !properties.embedded().enabled() && !properties.connectInTests();
    }

    /** Returns the server inside the application, and starts it on first use. */
    public synchronized EmbeddedServer embeddedServer(PharosProperties.Embedded properties) {
        if (!ClassUtils.isPresent(SERVER_CLASS, ClientFactory.class.getClassLoader())) {
            throw new PharosStartupException(
                    "The embedded Pharos server is enabled, but it is not on the class path.",
                    "Add the dependency dev.pharos:pharos-test-server: with scope test for @PharosTest, with scope"
                            + " runtime for pharos.embedded.enabled=true.",
                    null);
        }
        if (server == null) {
            server = EmbeddedServer.start(properties);
        }
        return server;
    }

    /** Sets the listener that is called if the application fails to start. */
    public void onFailedStart(Consumer<Throwable> listener) {
        failureListener = listener;
    }

    /**
     * Logs where the client connects to, unless it is the configured cluster. A server may have started before the
     * application's logging did.
     */
    public synchronized void logTarget(PharosProperties properties) {
        if (isOffline(properties)) {
            LogFactory.getLog(ClientFactory.class)
                    .info("Pharos is offline in this test. Use @PharosTest for an embedded server, or set"
                            + " pharos.connect-in-tests=true.");
        }
        if (server != null) {
            LogFactory.getLog(ClientFactory.class)
                    .info("The embedded Pharos server is listening at " + server.url() + ", with its console at "
                            + server.url() + "/ui/");
        }
    }

    @Override
    public synchronized void close() {
        clients.forEach(Client::close);
        clients.clear();
        if (server != null) {
            server.close();
            server = null;
        }
    }

    /** Registers the factory, and closes it if the start fails: the server's threads would keep the JVM alive. */
    static final class RunListener implements SpringApplicationRunListener {
        private final ClientFactory factory = new ClientFactory();

        @Override
        public void starting(ConfigurableBootstrapContext bootstrap) {
            bootstrap.register(ClientFactory.class, BootstrapRegistry.InstanceSupplier.of(factory));
        }

        @Override
        public void failed(@Nullable ConfigurableApplicationContext context, Throwable failure) {
            factory.failureListener.accept(failure);
            // An active context closes the factory itself, after the beans that use it.
            if (context == null || !context.isActive()) {
                factory.close();
            }
        }
    }
}
