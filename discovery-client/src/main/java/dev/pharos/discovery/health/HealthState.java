package dev.pharos.discovery.health;

import dev.pharos.discovery.health.probe.Health;
import dev.pharos.discovery.health.probe.ProbeResult;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The state of all health checks at one moment.
 *
 * @param health the published health, which is the health of the worst check after flap damping
 * @param checks the states of the checks, in the order in which the checks were passed to the monitor
 */
public record HealthState(Health health, List<HealthCheckState> checks) {
    private static final String DAMPED = "recovery is delayed, because the checks have been flapping";

    /** Returns the health of the worst check. */
    static Health worstOf(List<HealthCheckState> checks) {
        return checks.stream().map(check -> check.effective().health()).reduce(Health.PASSING, Health::orWorse);
    }

    /** Returns a human-readable explanation of the health, or an empty string if the health is passing. */
    public String reason() {
        if (health == Health.PASSING) {
            return "";
        }
        String reasons = checks.stream()
                .filter(check -> !health.isWorseThan(check.effective().health()))
                .map(check -> check.name() + ": " + check.effective().reason())
                .collect(Collectors.joining("; "));
        return reasons.isEmpty() ? DAMPED : reasons;
    }

    /** Returns this state as a probe result, so that one monitor can serve as a check of another monitor. */
    public ProbeResult toProbeResult() {
        return new ProbeResult(health, reason());
    }

    boolean hasSameHealth(HealthState other) {
        return health == other.health && healths().equals(other.healths());
    }

    private List<Health> healths() {
        return checks.stream().map(check -> check.effective().health()).toList();
    }
}
