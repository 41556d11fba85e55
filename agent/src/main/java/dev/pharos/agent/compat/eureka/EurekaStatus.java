package dev.pharos.agent.compat.eureka;

import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import java.util.stream.Stream;

/** The status of an instance in Eureka. */
enum EurekaStatus {
    UP,
    DOWN,
    STARTING,
    OUT_OF_SERVICE,
    UNKNOWN;

    /** As in Eureka, any other text is {@link #UNKNOWN}. */
    static EurekaStatus parse(String text) {
        return Stream.of(values())
                .filter(status -> status.name().equalsIgnoreCase(text))
                .findFirst()
                .orElse(UNKNOWN);
    }

    static EurekaStatus of(ServiceInstance instance) {
        return switch (instance.status()) {
            case UP, WARMING, DEGRADED -> instance.isAvailable() ? UP : OUT_OF_SERVICE;
            case FAILING -> DOWN;
            case DRAINING, MAINTENANCE -> OUT_OF_SERVICE;
        };
    }

    /** An instance that is starting isn't warming: that would get calls. */
    InstanceStatus inRegistry() {
        return switch (this) {
            case UP -> InstanceStatus.UP;
            case DOWN, STARTING, UNKNOWN -> InstanceStatus.FAILING;
            case OUT_OF_SERVICE -> InstanceStatus.MAINTENANCE;
        };
    }

    /** Whether this is what an operator decides, and not what the instance knows of its own health. */
    boolean isDecision() {
        return this == UP || this == OUT_OF_SERVICE;
    }
}
