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

/** The identity and health of this instance, for its configuration reports. Thread-safe. */
public record InstanceHealth(BeanFactory beans) {
    private static final boolean HAS_ACTUATOR = ClassUtils.isPresent(
                    "org.springframework.boot.health.actuate.endpoint.HealthEndpoint",
                    InstanceHealth.class.getClassLoader())
            && ClassUtils.isPresent(
                    "org.springframework.boot.actuate.endpoint.annotation.Endpoint",
                    InstanceHealth.class.getClassLoader());

    private Stream<Registration> registered() {
        return beans.getBeanProvider(PharosServiceRegistry.class).stream()
                .flatMap(registry -> registry.registrations().stream());
    }

    /** Returns the ID under which the instance is registered. */
    public Optional<String> instance() {
        return registered().map(registration -> registration.instance().id()).findFirst();
    }

    /** Returns why the instance is unhealthy, based on its availability, its registered health check, and Actuator. */
    public Optional<String> healthProblem() {
        ApplicationAvailability availability =
                beans.getBeanProvider(ApplicationAvailability.class).getIfUnique();
        if (availability != null
                && (availability.getLivenessState() == LivenessState.BROKEN
                        || availability.getReadinessState() == ReadinessState.REFUSING_TRAFFIC)) {
            return Optional.of("the liveness state is BROKEN or the readiness state is REFUSING_TRAFFIC");
        }
        if (registered().anyMatch(Registration::isFailing)) {
            return Optional.of("the health check is failing");
        }
        return HAS_ACTUATOR ? Actuator.healthProblem(beans) : Optional.empty();
    }

    /** Loaded only if the application has Actuator. */
    private static final class Actuator {
        static Optional<String> healthProblem(BeanFactory beans) {
            return beans.getBeanProvider(HealthEndpoint.class).stream()
                    .map(endpoint -> endpoint.health().getStatus())
                    .filter(status -> status.equals(Status.DOWN) || status.equals(Status.OUT_OF_SERVICE))
                    .map(status -> "the Actuator health status is " + status)
                    .findFirst();
        }
    }
}
