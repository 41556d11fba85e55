package dev.pharos.cli.frame.output;

import java.time.Duration;
import java.util.Optional;

/**
 * The result of a health check.
 *
 * @param error why the endpoint is not healthy; empty if it is
 */
public record EndpointHealthResult(String endpoint, Duration took, Optional<String> error) {
    public boolean isHealthy() {
        return error.isEmpty();
    }
}
