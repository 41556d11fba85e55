package dev.pharos.server.config;

import com.google.common.collect.Iterables;
import java.util.List;
import java.util.stream.Stream;

/**
 * A flag of an older etcd release.
 *
 * @param flagType the syntax of its value, on the command line and in a file
 * @param successor the flag that replaces it; exactly one of this and the next two is not empty
 * @param gate the feature gate that replaces it
 * @param noEffectReason why nothing replaces it
 */
record DeprecatedFlag(String name, FlagType flagType, String successor, String gate, String noEffectReason) {

    private static final String NO_V2 = "only --enable-v2 controls the v2 API";
    private static final String NO_PROXY = "Pharos has no v2 proxy";
    private static final String OBSOLETE = "the flag is obsolete";

    static Iterable<DeprecatedFlag> all() {
        return Iterables.concat(renamed(), gates(), withoutEffect(), ignored());
    }

    private static List<DeprecatedFlag> renamed() {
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

    private static List<DeprecatedFlag> gates() {
        return List.of(
                gate("experimental-compact-hash-check-enabled", "CompactHashCheck"),
                gate("experimental-enable-lease-checkpoint", "LeaseCheckpoint"),
                gate("experimental-enable-lease-checkpoint-persist", "LeaseCheckpointPersist"),
                gate("experimental-initial-corrupt-check", "InitialCorruptCheck"),
                gate("experimental-stop-grpc-service-on-defrag", "StopGRPCServiceOnDefrag"),
                gate("experimental-txn-mode-write-with-shared-buffer", "TxnModeWriteWithSharedBuffer"));
    }

    private static List<DeprecatedFlag> withoutEffect() {
        return List.of(
                noEffect("discovery-proxy", FlagType.TEXT, "the v2 discovery service no longer exists"),
                noEffect("experimental-enable-v2v3", FlagType.TEXT, NO_V2),
                noEffect("v2-deprecation", FlagType.TEXT, NO_V2),
                noEffect("log-package-levels", FlagType.TEXT, "--log-level applies to all packages"),
                noEffect("max-snapshots", FlagType.UINT, "the store serves as the only snapshot"),
                noEffect("next-cluster-version-compatible", FlagType.BOOL, OBSOLETE),
                noEffect("proxy-dial-timeout", FlagType.UINT, NO_PROXY),
                noEffect("proxy-failure-wait", FlagType.UINT, NO_PROXY),
                noEffect("proxy-read-timeout", FlagType.UINT, NO_PROXY),
                noEffect("proxy-refresh-interval", FlagType.UINT, NO_PROXY),
                noEffect("proxy-write-timeout", FlagType.UINT, NO_PROXY));
    }

    /** Obsolete flags, which are accepted without an argument. */
    private static List<DeprecatedFlag> ignored() {
        return Stream.of(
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
                .map(name -> noEffect(name, FlagType.IGNORED, OBSOLETE))
                .toList();
    }

    private static DeprecatedFlag renamed(String name, FlagType flagType, String replacement) {
        return new DeprecatedFlag(name, flagType, replacement, "", "");
    }

    private static DeprecatedFlag experimental(String replacement, FlagType flagType) {
        return renamed("experimental-" + replacement, flagType, replacement);
    }

    private static DeprecatedFlag gate(String name, String label) {
        return new DeprecatedFlag(name, FlagType.BOOL, "", label, "");
    }

    private static DeprecatedFlag noEffect(String name, FlagType flagType, String reason) {
        return new DeprecatedFlag(name, flagType, "", "", reason);
    }
}
