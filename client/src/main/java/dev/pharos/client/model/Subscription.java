package dev.pharos.client.model;

/** A registration of a listener. Closing it removes the listener. */
@FunctionalInterface
public interface Subscription extends AutoCloseable {
    /**
     * Removes the listener. A call to the listener that is already running may still finish. This method is idempotent.
     */
    @Override
    void close();
}
