package dev.pharos.discovery.health.probe;

/**
 * Checks once whether something works. Implement this interface for custom checks. A probe must not be shared between
 * health checks.
 */
@FunctionalInterface
public interface Probe {
    /** Runs the probe. This method may block, and is interrupted after the timeout. An exception counts as failing. */
    ProbeResult check() throws Exception;

    /**
     * Receives an action that starts the next run early. This method is called before the first run. Run the action if
     * a change should be published before the interval has elapsed.
     */
    default void onChange(Runnable runEarly) {}

    /** Called after the last run. Must not block. */
    default void close() {}
}
