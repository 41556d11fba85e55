package dev.pharos.server.process.telemetry;

import dev.pharos.server.observation.health.HealthListener;
import dev.pharos.server.observation.metrics.HealthMetrics;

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
        boolean isSuccess = outcome == Outcome.SUCCESS;
        metrics.states.with(type, name).set(isSuccess ? 1 : 0);
        metrics.checks.with(type, name, isSuccess ? "success" : "error").increment();
    }
}
