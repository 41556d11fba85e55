package dev.pharos.discovery.loadbalancer;

import java.time.InstantSource;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * The clocks and the randomness of a load balancer, which simulations replace.
 *
 * @param nanos a monotonic clock that starts near zero, so that its values can be compared directly
 * @param wallClock the clock with which the registration times of instances are compared
 * @param random returns numbers from 0, inclusive, to 1, exclusive
 */
record BalancerEnvironment(LongSupplier nanos, InstantSource wallClock, DoubleSupplier random) {
    static BalancerEnvironment system() {
        long origin = System.nanoTime();
        return new BalancerEnvironment(
                () -> System.nanoTime() - origin,
                InstantSource.system(),
                () -> ThreadLocalRandom.current().nextDouble());
    }

    long now() {
        return nanos.getAsLong();
    }
}
