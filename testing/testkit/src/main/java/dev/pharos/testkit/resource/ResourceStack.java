package dev.pharos.testkit.resource;

import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/** Closes what a test has opened, in reverse order. Keep it in a field with {@code @AutoClose}. Thread-safe. */
public final class ResourceStack implements AutoCloseable {
    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

    /** Adds a resource and returns it. */
    public <T extends AutoCloseable> T push(T resource) {
        resources.push(resource);
        return resource;
    }

    /** Closes all resources, even if some of them fail, and then fails the test if any did. */
    @Override
    public void close() {
        AssertionError failures = new AssertionError("could not close all resources of the test");
        while (!resources.isEmpty()) {
            try {
                resources.pop().close();
            } catch (Exception failure) {
                failures.addSuppressed(failure);
            }
        }
        if (failures.getSuppressed().length > 0) {
            throw failures;
        }
    }
}
