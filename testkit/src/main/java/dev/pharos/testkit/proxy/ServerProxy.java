package dev.pharos.testkit.proxy;

import java.util.ServiceLoader;

/**
 * What stands between a test and its server. Usually that is nothing. A module that runs the tests of others through
 * its proxy provides a {@link Factory} as a service.
 *
 * @param endpoint where the test connects, as {@code host:port}
 */
public record ServerProxy(String endpoint, Runnable stop) implements AutoCloseable {
    /** Starts proxies. */
    public interface Factory {
        /** Returns when the proxy serves. */
        ServerProxy start(String serverEndpoint);
    }

    public static ServerProxy inFrontOf(String serverEndpoint) {
        return ServiceLoader.load(Factory.class)
                .findFirst()
                .map(factory -> factory.start(serverEndpoint))
                .orElseGet(() -> new ServerProxy(serverEndpoint, () -> {}));
    }

    @Override
    public void close() {
        stop.run();
    }
}
