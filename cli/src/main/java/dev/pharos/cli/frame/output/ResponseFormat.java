package dev.pharos.cli.frame.output;

import java.time.Duration;
import java.util.Optional;

/** An output format for all responses. */
public interface ResponseFormat extends KeyFormat, AdminFormat, UserFormat {
    /** The notation for keys, values and ids, as chosen by {@code --hex}. */
    enum ByteDisplay {
        PLAIN,
        HEX
    }

    /**
     * The result of a health check.
     *
     * @param error why the endpoint is not healthy; empty if it is
     */
    record EndpointHealthResult(String endpoint, Duration took, Optional<String> error) {
        public boolean isHealthy() {
            return error.isEmpty();
        }
    }

    /** The response of one endpoint. */
    record EndpointResponse<A>(String endpoint, A response) {}
}
