package dev.pharos.server.config;

import dev.pharos.server.observation.log.LogOptions;
import java.time.Duration;

/**
 * Options for logging and for warnings about slow requests.
 *
 * @param slowRequestThreshold log requests that take longer
 * @param slowApplyThreshold log entries that take longer to apply
 * @param hasFailpoints whether environment variables may enable failpoints
 */
public record DiagnosticsOptions(
        LogOptions log,
        Duration slowRequestThreshold,
        Duration slowApplyThreshold,
        Duration downgradeCheckInterval,
        boolean hasFailpoints) {}
