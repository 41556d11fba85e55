package dev.pharos.server.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How a new cluster finds its first members: by a token in another etcd cluster, or by DNS SRV records. All fields are
 * empty if {@code --initial-cluster} names the members.
 *
 * @param v2DiscoveryUrl address of a discovery service of etcd's v2 API
 */
public record ClusterDiscoveryOptions(
        List<String> endpoints,
        String token,
        String srvDomain,
        String srvName,
        String v2DiscoveryUrl,
        Timeouts timeouts,
        Credentials credentials) {
    public ClusterDiscoveryOptions {
        endpoints = List.copyOf(endpoints);
    }

    /** Timeouts for calls to the cluster that holds the discovery keys. */
    public record Timeouts(
            Duration dialTimeout, Duration requestTimeout, Duration keepaliveTime, Duration keepaliveTimeout) {}

    /** Credentials for the cluster that holds the discovery keys. */
    public record Credentials(
            boolean insecureTransport,
            boolean insecureSkipTlsVerify,
            Optional<String> certFile,
            Optional<String> keyFile,
            Optional<String> caFile,
            String user,
            String password) {
        /** Whether any flag requires TLS. */
        public boolean requiresTls() {
            return !insecureTransport
                    || insecureSkipTlsVerify
                    || certFile.isPresent()
                    || keyFile.isPresent()
                    || caFile.isPresent();
        }
    }
}
