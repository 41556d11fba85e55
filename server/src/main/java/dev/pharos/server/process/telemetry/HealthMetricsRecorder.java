package dev.pharos.server.process.telemetry;

import dev.pharos.server.observation.health.HealthListener;
import dev.pharos.server.observation.metrics.HealthMetrics;
import dev.pharos.server.observation.metrics.HealthMetrics.Probe;

/** Counts the results of health checks. */
public record HealthMetricsRecorder(HealthMetrics metrics) implements HealthListener {
    @Override
    public void onHealthResponse(Outcome outcome) {
        if (outcome == Outcome.SUCCESS) {
            metrics.successes.increment();
        } else {
            metrics.failures.increment();
        }
    }

    @Override
    public void onCheck(String type, String name, Outcome outcome) {
        metrics.checked(
                type.equals("livez") ? Probe.LIVEZ : Probe.READYZ,
                name,
                outcome == Outcome.SUCCESS
                        ? dev.pharos.server.observation.metrics.RequestMetrics.CallOutcome.SUCCESS
                        : dev.pharos.server.observation.metrics.RequestMetrics.CallOutcome.FAILURE);
    }
}
