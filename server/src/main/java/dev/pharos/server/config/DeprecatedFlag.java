package dev.pharos.server.config;

import java.util.List;

/**
 * A flag of an older etcd release.
 *
 * @param flagType the syntax of its value, on the command line and in a file
 * @param replacement the flag or feature gate that replaces it
 */
record DeprecatedFlag(String name, FlagType flagType, Replacement replacement) {
    /** What replaces a flag. Exactly one of the three fields is not empty. */
    record Replacement(String flag, String gate, String noEffectReason) {
        static Replacement flag(String name) {
            return new Replacement(name, "", "");
        }

        static Replacement gate(String label) {
            return new Replacement("", label, "");
        }

        static Replacement none(String reason) {
            return new Replacement("", "", reason);
        }
    }

    private static final Replacement NO_V2 = Replacement.none("only --enable-v2 controls the v2 API");
    private static final Replacement NO_PROXY = Replacement.none("Pharos has no v2 proxy");
    private static final Replacement OBSOLETE = Replacement.none("it is obsolete");

    static List<DeprecatedFlag> renamed() {
        return List.of(
                renamed("ca-file", FlagType.TEXT, "trusted-ca-file"),
                renamed("peer-ca-file", FlagType.TEXT, "peer-trusted-ca-file"),
                renamed("log-output", FlagType.LIST, "log-outputs"),
                renamed("experimental-backend-bbolt-freelist-type", FlagType.TEXT, "backend-bbolt-freelist-type"),
                experimental("bootstrap-defrag-threshold-megabytes", FlagType.UINT),
                experimental("compact-hash-check-time", FlagType.DURATION),
                experimental("compaction-batch-limit", FlagType.INT),
                experimental("compaction-sleep-interval", FlagType.DURATION),
                experimental("corrupt-check-time", FlagType.DURATION),
                experimental("distributed-tracing-address", FlagType.TEXT),
                experimental("distributed-tracing-instance-id", FlagType.TEXT),
                experimental("distributed-tracing-sampling-rate", FlagType.INT),
                experimental("distributed-tracing-service-name", FlagType.TEXT),
                experimental("downgrade-check-time", FlagType.DURATION),
                experimental("enable-distributed-tracing", FlagType.BOOL),
                experimental("memory-mlock", FlagType.BOOL),
                experimental("peer-skip-client-san-verification", FlagType.BOOL),
                experimental("snapshot-catchup-entries", FlagType.UINT64),
                experimental("warning-apply-duration", FlagType.DURATION),
                experimental("warning-unary-request-duration", FlagType.DURATION),
                experimental("watch-progress-notify-interval", FlagType.DURATION));
    }

    static List<DeprecatedFlag> gates() {
        return List.of(
                gate("experimental-compact-hash-check-enabled", "CompactHashCheck"),
                gate("experimental-enable-lease-checkpoint", "LeaseCheckpoint"),
                gate("experimental-enable-lease-checkpoint-persist", "LeaseCheckpointPersist"),
                gate("experimental-initial-corrupt-check", "InitialCorruptCheck"),
                gate("experimental-stop-grpc-service-on-defrag", "StopGRPCServiceOnDefrag"),
                gate("experimental-txn-mode-write-with-shared-buffer", "TxnModeWriteWithSharedBuffer"));
    }

    static List<DeprecatedFlag> withoutEffect() {
        return List.of(
                new DeprecatedFlag(
                        "discovery-proxy",
                        FlagType.TEXT,
                        Replacement.none("the v2 discovery service no longer exists")),
                new DeprecatedFlag("experimental-enable-v2v3", FlagType.TEXT, NO_V2),
                new DeprecatedFlag("v2-deprecation", FlagType.TEXT, NO_V2),
                new DeprecatedFlag(
                        "log-package-levels", FlagType.TEXT, Replacement.none("--log-level applies to all packages")),
                new DeprecatedFlag(
                        "max-snapshots", FlagType.UINT, Replacement.none("the store itself is the only snapshot")),
                new DeprecatedFlag("next-cluster-version-compatible", FlagType.BOOL, OBSOLETE),
                new DeprecatedFlag("proxy-dial-timeout", FlagType.UINT, NO_PROXY),
                new DeprecatedFlag("proxy-failure-wait", FlagType.UINT, NO_PROXY),
                new DeprecatedFlag("proxy-read-timeout", FlagType.UINT, NO_PROXY),
                new DeprecatedFlag("proxy-refresh-interval", FlagType.UINT, NO_PROXY),
                new DeprecatedFlag("proxy-write-timeout", FlagType.UINT, NO_PROXY));
    }

    /** Obsolete flags, which are accepted without an argument. */
    static List<DeprecatedFlag> ignored() {
        return List.of(
                        "cluster-active-size",
                        "cluster-remove-delay",
                        "cluster-sync-interval",
                        "config",
                        "force",
                        "max-result-buffer",
                        "max-retry-attempts",
                        "peer-heartbeat-interval",
                        "peer-election-timeout",
                        "retry-interval",
                        "snapshot",
                        "v",
                        "vv",
                        "test.coverprofile",
                        "test.outputdir")
                .stream()
                .map(name -> new DeprecatedFlag(name, FlagType.IGNORED, OBSOLETE))
                .toList();
    }

    private static DeprecatedFlag renamed(String name, FlagType flagType, String replacement) {
        return new DeprecatedFlag(name, flagType, Replacement.flag(replacement));
    }

    private static DeprecatedFlag experimental(String replacement, FlagType flagType) {
        return renamed("experimental-" + replacement, flagType, replacement);
    }

    private static DeprecatedFlag gate(String name, String label) {
        return new DeprecatedFlag(name, FlagType.BOOL, Replacement.gate(label));
    }
}
