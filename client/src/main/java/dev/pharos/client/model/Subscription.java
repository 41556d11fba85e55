package dev.pharos.client.model;

/** A registration of a listener. Closing it removes the listener. */
@FunctionalInterface
public interface Subscription extends AutoCloseable {
    /** Stops further calls; one that is already running may still finish. Idempotent. */
    @Override
    void close();
}
