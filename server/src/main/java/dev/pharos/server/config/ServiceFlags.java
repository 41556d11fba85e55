package dev.pharos.server.config;

import static dev.pharos.server.config.Flag.flag;
import static dev.pharos.server.config.FlagType.BOOL;
import static dev.pharos.server.config.FlagType.DURATION;
import static dev.pharos.server.config.FlagType.GATES;
import static dev.pharos.server.config.FlagType.INT;
import static dev.pharos.server.config.FlagType.INT64;
import static dev.pharos.server.config.FlagType.LIST;
import static dev.pharos.server.config.FlagType.NAMES;
import static dev.pharos.server.config.FlagType.ORIGINS;
import static dev.pharos.server.config.FlagType.TEXT;
import static dev.pharos.server.config.FlagType.UINT;
import static dev.pharos.server.config.FlagType.UINT32;

import java.util.List;

/** The flags of requests, storage, logging and metrics. */
final class ServiceFlags {
    private static final String OTHER_ENGINE = "it tunes a storage engine that Pharos does not use";
    private static final String NO_TRACES = "Pharos sends no traces";
    private static final String ROTATION =
            "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false, \"compress\": false}";

    private ServiceFlags() {}

    static List<Flag> service() {
        return List.of(
                flag("max-txn-ops", UINT, "128", "Operations in one branch of a transaction."),
                flag("max-request-bytes", UINT, "1572864", "Size of the largest request in bytes."),
                flag("max-connections-per-address", UINT, "0", "Connections from one client address; 0 for no limit."),
                flag("max-concurrent-streams", UINT32, "4294967295", "Concurrent streams of one client connection."),
                flag("grpc-keepalive-min-time", DURATION, "5s", "Shortest time allowed between a client's pings."),
                flag("grpc-keepalive-interval", DURATION, "2h", "Time between the server's pings; 0 turns them off."),
                flag("grpc-keepalive-timeout", DURATION, "20s", "Longest wait for the answer to a ping."),
                flag("socket-reuse-port", BOOL, "false", "Set SO_REUSEPORT on listeners.")
                        .withFileKey("socket-options.reuse-port"),
                flag("socket-reuse-address", BOOL, "false", "Set SO_REUSEADDR on listeners.")
                        .withFileKey("socket-options.reuse-address"),
                flag(
                        "watch-progress-notify-interval",
                        DURATION,
                        "0s",
                        "Time between progress notifications to idle watches."),
                flag(
                        "cors",
                        ORIGINS,
                        "",
                        "Other web sites whose pages may call, such as https://example.org; * for all."),
                flag(
                        "host-whitelist",
                        NAMES,
                        "",
                        "The only host names that HTTP requests without TLS may use; * for all."),
                flag("enable-grpc-gateway", BOOL, "true", "Serve JSON over HTTP under /v3/."),
                flag("enable-v2", BOOL, "true", "Serve etcd's v2 API under /v2/."),
                flag("enable-console", BOOL, "true", "Serve the web console under /ui/, and /sd/prometheus."));
    }

    static List<Flag> storage() {
        return List.of(
                flag(
                        "quota-backend-bytes",
                        INT64,
                        "0",
                        "Size limit of the store; 0 means 2 GiB, a negative number no limit."),
                flag("auto-compaction-mode", TEXT, "periodic", "periodic (by time) or revision (by number)."),
                flag(
                        "auto-compaction-retention",
                        TEXT,
                        "0",
                        "Duration, hours or revisions to keep; 0 keeps all. If not set, what fits is kept."),
                flag(
                        "auto-compaction-min-retention",
                        DURATION,
                        "1h0m0s",
                        "History that is kept even if room is short."),
                flag(
                        "auto-maintenance",
                        BOOL,
                        "true",
                        "When room is short: compact, refuse heavy writers first, and end the alarm."),
                flag("compaction-batch-limit", INT, "0", "Revisions removed in one step of a compaction."),
                flag("compaction-sleep-interval", DURATION, "0s", "Pause between two steps."),
                flag("unsafe-no-fsync", BOOL, "false", "Don't wait for the disk; data may be lost."),
                flag("enable-failpoints", BOOL, "false", "For tests: let GOFAIL_ variables inject faults."),
                flag("backend-batch-interval", DURATION, "0s", "Longest time between two commits.")
                        .withNoEffect(OTHER_ENGINE),
                flag("backend-batch-limit", INT, "0", "Operations between two commits.")
                        .withNoEffect(OTHER_ENGINE),
                flag("backend-bbolt-freelist-type", TEXT, "", "array or map.").withNoEffect(OTHER_ENGINE),
                flag("bootstrap-defrag-threshold-megabytes", UINT, "0", "Defragment when the member starts.")
                        .withNoEffect("the store needs no defragmentation"),
                flag("memory-mlock", BOOL, "false", "Lock memory so that it isn't swapped.")
                        .withNoEffect("it is not possible in a Java process"));
    }

    static List<Flag> diagnostics() {
        return List.of(
                flag("logger", TEXT, "zap", "Only zap is allowed."),
                flag("log-outputs", LIST, "default", "default, stderr, stdout, systemd/journal or file names."),
                flag("log-level", TEXT, "info", "debug, info, warn, error, panic or fatal."),
                flag("log-format", TEXT, "json", "json or console."),
                flag("enable-log-rotation", BOOL, "false", "Rotate the log file."),
                flag("log-rotation-config-json", TEXT, ROTATION, "How to rotate it."),
                flag("warning-unary-request-duration", DURATION, "300ms", "Log requests that take longer."),
                flag("warning-apply-duration", DURATION, "100ms", "Log entries that take longer to apply."),
                flag("metrics", TEXT, "basic", "basic or extensive."),
                flag("metrics-registry-folders", TEXT, "discovery", "Registries whose services have metrics."),
                flag("enable-pprof", BOOL, "false", "Serve Go's profiling data.")
                        .withNoEffect("Pharos runs on the JVM; use the JDK's profiling tools"),
                flag("enable-distributed-tracing", BOOL, "false", "Send traces.")
                        .withNoEffect(NO_TRACES),
                flag("distributed-tracing-address", TEXT, "localhost:4317", "Collector of traces.")
                        .withNoEffect(NO_TRACES),
                flag("distributed-tracing-service-name", TEXT, "etcd", "Name in traces.")
                        .withNoEffect(NO_TRACES),
                flag("distributed-tracing-instance-id", TEXT, "", "Instance in traces.")
                        .withNoEffect(NO_TRACES),
                flag("distributed-tracing-sampling-rate", INT, "0", "Traces per million.")
                        .withNoEffect(NO_TRACES));
    }

    static List<Flag> checks() {
        return List.of(
                flag(
                        "corrupt-check-time",
                        DURATION,
                        "0s",
                        "Time between comparisons of the members' data; 0 turns them off."),
                flag("compact-hash-check-time", DURATION, "1m", "Time between comparisons of compaction hashes."),
                flag("downgrade-check-time", DURATION, "5s", "Time between checks of a running downgrade."),
                flag("feature-gates", GATES, "", "Feature gates to turn on or off: Name=true,..."));
    }
}
