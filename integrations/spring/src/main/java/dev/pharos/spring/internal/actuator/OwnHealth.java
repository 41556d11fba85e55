package dev.pharos.spring.internal.actuator;

import dev.pharos.discovery.registration.Registration;
import dev.pharos.spring.internal.registration.PharosServiceRegistry;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.util.ClassUtils;

/** Who this instance is and whether it works, for its reports about the configuration. Thread-safe. */
public record OwnHealth(BeanFactory beans) {
    private static final boolean HAS_ACTUATOR = ClassUtils.isPresent(
                    "org.springframework.boot.health.actuate.endpoint.HealthEndpoint", OwnHealth.class.getClassLoader())
            && ClassUtils.isPresent(
                    "org.springframework.boot.actuate.endpoint.annotation.Endpoint", OwnHealth.class.getClassLoader());

    private Stream<Registration> registered() {
        return beans.getBeanProvider(PharosServiceRegistry.class).stream()
                .flatMap(registry -> registry.registrations().stream());
    }

    /** Returns the ID under which it is registered. */
    public Optional<String> instance() {
        return registered().map(registration -> registration.instance().id()).findFirst();
    }

    /** Returns why it doesn't work, by its availability, its own check in the registry, and Actuator. */
    public Optional<String> healthProblem() {
        ApplicationAvailability availability =
                beans.getBeanProvider(ApplicationAvailability.class).getIfUnique();
        if (availability != null
                && (availability.getLivenessState() == LivenessState.BROKEN
                        || availability.getReadinessState() == ReadinessState.REFUSING_TRAFFIC)) {
            return Optional.of("it is not live, or refuses traffic");
        }
        if (registered().anyMatch(Registration::isFailing)) {
            return Optional.of("its health check fails");
        }
        return HAS_ACTUATOR ? Actuator.healthProblem(beans) : Optional.empty();
    }

    /** Loaded only if the application has Actuator. */
    private static final class Actuator {
        static Optional<String> healthProblem(BeanFactory beans) {
            return beans.getBeanProvider(HealthEndpoint.class).stream()
                    .map(endpoint -> endpoint.health().getStatus())
                    .filter(status -> status.equals(Status.DOWN) || status.equals(Status.OUT_OF_SERVICE))
                    .map(status -> "its health is " + status)
                    .findFirst();
        }
    }
}
