package dev.pharos.server.config;

import java.util.List;

/** The complete configuration of a server. Every value is the effective one, with defaults applied. */
public record ServerOptions(
        MemberOptions member,
        BootstrapOptions bootstrap,
        RaftTiming raft,
        ServiceOptions service,
        StorageOptions storage,
        SecurityOptions security,
        DiagnosticsOptions diagnostics,
        FeatureGates gates) {
    /**
     * The options that this release doesn't support, each as a flag with its value. If there are any, the server must
     * not start.
     */
    public List<String> unsupported() {
        String v2Discovery = bootstrap.discovery().v2DiscoveryUrl();
        return v2Discovery.isEmpty() ? List.of() : List.of("--discovery=" + v2Discovery);
    }
}
