package dev.pharos.server.config;

import dev.pharos.formats.registry.DiscoveryKeys;
import java.util.List;

/**
 * Options of the HTTP server.
 *
 * @param corsOrigins other sites whose pages may call; {@code *} allows all
 * @param hostWhitelist the only host names that plaintext requests may use; {@code *} allows all; may be empty
 * @param jsonGateway whether to serve the JSON gateway under {@code /v3/}
 * @param v2Api whether to serve etcd's v2 API under {@code /v2/}
 * @param console whether to serve the web console under {@code /ui/}, and discovery for Prometheus
 * @param metrics which metrics to record: the flag {@code --metrics}
 * @param registries those whose services have metrics
 */
public record HttpOptions(
        List<String> corsOrigins,
        List<String> hostWhitelist,
        boolean jsonGateway,
        boolean v2Api,
        boolean console,
        MetricsDetail metrics,
        List<DiscoveryKeys> registries) {
    /** The level of detail of the metrics. */
    public enum MetricsDetail {
        BASIC,
        /** Adds histograms of the duration of gRPC calls, by method. */
        EXTENSIVE
    }

    public HttpOptions {
        registries = List.copyOf(registries);
        corsOrigins = List.copyOf(corsOrigins);
        hostWhitelist = List.copyOf(hostWhitelist);
    }
}
