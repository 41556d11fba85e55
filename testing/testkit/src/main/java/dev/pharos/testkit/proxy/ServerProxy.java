package dev.pharos.testkit.proxy;

import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.ServiceLoader;
import java.util.function.Function;

/**
 * What stands between a test and its server. Usually that is nothing. A module that runs the tests of others through
 * its proxy provides a {@link Factory} as a service.
 *
 * @param endpoint where the test connects, as {@code host:port}
 * @param pid the process of the proxy, if it has one of its own
 */
public record ServerProxy(String endpoint, OptionalLong pid, Runnable stop) implements AutoCloseable {
    public ServerProxy(String endpoint, Runnable stop) {
        this(endpoint, OptionalLong.empty(), stop);
    }

    /** Starts proxies. */
    public interface Factory {
        /** Returns when the proxy serves. */
        ServerProxy start(String serverEndpoint);

        /** The same with a process of its own, which has a small heap and ends when that is full. */
        ServerProxy startProcess(String serverEndpoint, Path folder);
    }

    public static ServerProxy inFrontOf(String serverEndpoint) {
        return start(serverEndpoint, factory -> factory.start(serverEndpoint));
    }

    public static ServerProxy processInFrontOf(String serverEndpoint, Path folder) {
        return start(serverEndpoint, factory -> factory.startProcess(serverEndpoint, folder));
    }

    private static ServerProxy start(String serverEndpoint, Function<Factory, ServerProxy> start) {
        return ServiceLoader.load(Factory.class)
                .findFirst()
                .map(start)
                .orElseGet(() -> new ServerProxy(serverEndpoint, () -> {}));
    }

    public int port() {
        return Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
    }

    @Override
    public void close() {
        stop.run();
    }
}
