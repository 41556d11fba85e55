package dev.pharos.server.config.resources;

import java.util.ArrayDeque;
import java.util.Deque;

/** Closes registered resources in reverse order. Not thread-safe. */
public final class ResourceCloser implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ResourceCloser.class.getName());

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    /** Registers a resource and returns it. */
    public <T extends AutoCloseable> T register(T resource) {
        resources.push(resource);
        return resource;
    }

    /** Closes all resources. If a resource fails to close, logs the failure and continues. */
    @Override
    public void close() {
        while (!resources.isEmpty()) {
            AutoCloseable resource = resources.pop();
            try {
                resource.close();
            } catch (Exception failure) {
                LOG.log(System.Logger.Level.WARNING, "could not close " + resource, failure);
            }
        }
    }
}
