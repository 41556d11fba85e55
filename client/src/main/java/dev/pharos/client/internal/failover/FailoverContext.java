package dev.pharos.client.internal.failover;

import dev.pharos.wire.internal.ExponentialBackoff;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * What failover depends on: a scheduler, a clock, a random source and a setting.
 *
 * @param scheduler runs its tasks one after the other
 * @param nanoClock the time as {@link System#nanoTime} returns it
 * @param failbackInterval after which time, varied by up to 50 %, a client tries to return to its preferred member
 */
public record FailoverContext(
        ScheduledExecutorService scheduler, LongSupplier nanoClock, RandomGenerator random, Duration failbackInterval) {

    /**
     * Creates the backoff for calls and connections. It finds a server within a second after the server is back.
     */
    public static ExponentialBackoff newBackoff() {
        return new ExponentialBackoff(Duration.ofMillis(30), Duration.ofMillis(960));
    }
}
