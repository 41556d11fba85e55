package dev.pharos.discovery.registration;

import dev.pharos.discovery.metrics.DiscoveryMeter;
import dev.pharos.discovery.metrics.DiscoveryMetrics;
import java.util.Optional;

/** Counts a registration by its state in {@link DiscoveryMetrics}. */
record RegistrationMetrics(DiscoveryMetrics metrics, String service) {
    static RegistrationMetrics start(DiscoveryMetrics metrics, String service) {
        metrics.add(DiscoveryMeter.PENDING, service, 1);
        return new RegistrationMetrics(metrics, service);
    }

    void stateChanged(RegistrationState from, RegistrationState to) {
        meterOf(from).ifPresent(meter -> metrics.add(meter, service, -1));
        meterOf(to).ifPresent(meter -> metrics.add(meter, service, 1));
        if (from == RegistrationState.LOST && to != RegistrationState.CLOSED && to != RegistrationState.REFUSED) {
            metrics.add(DiscoveryMeter.REREGISTRATIONS, service, 1);
        }
    }

    private static Optional<DiscoveryMeter> meterOf(RegistrationState state) {
        return switch (state) {
            case PENDING, NO_PORT -> Optional.of(DiscoveryMeter.PENDING);
            case REGISTERED -> Optional.of(DiscoveryMeter.REGISTERED);
            case UNCERTAIN -> Optional.of(DiscoveryMeter.UNCERTAIN);
            case LOST -> Optional.of(DiscoveryMeter.LOST);
            case REFUSED -> Optional.of(DiscoveryMeter.REFUSED);
            case CLOSED -> Optional.empty();
        };
    }
}
