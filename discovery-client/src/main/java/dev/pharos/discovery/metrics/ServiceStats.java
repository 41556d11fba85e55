package dev.pharos.discovery.metrics;

import java.time.Duration;

/**
 * The age and the instance counts of a service, as this application sees it.
 *
 * @param age the time since the registry last confirmed the data, normally a few seconds
 * @param instances the number of instances, regardless of their status
 * @param available the number of instances that receive calls
 * @param preserved the number of instances that the registry has lost and self-preservation keeps
 */
public record ServiceStats(Duration age, int instances, int available, int preserved) {}
