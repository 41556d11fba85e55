package dev.pharos.discovery.health;

import dev.pharos.discovery.health.probe.ProbeResult;
import java.time.Instant;

/**
 * The state of a health check.
 *
 * @param effective the result after the rise and fall thresholds have been applied
 * @param latest the result of the last run
 * @param time when the last run ended
 */
public record HealthCheckState(String name, ProbeResult effective, ProbeResult latest, Instant time) {}
