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
    private static final String OTHER_ENGINE = "the flag tunes a storage engine that Pharos does not use";
    private static final String NO_TRACES = "Pharos does not export traces";
    private static final String ROTATION =
            "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false, \"compress\": false}";

    private ServiceFlags() {}

    static List<Flag> service() {
        return List.of(
                flag("max-txn-ops", UINT, "128", "Maximum number of operations in one branch of a transaction."),
                flag("max-request-bytes", UINT, "1572864", "Maximum size of a request, in bytes."),
                flag("max-connections-per-address", UINT, "0", "Connection limit per client address; 0 for none."),
                flag("max-concurrent-streams", UINT32, "4294967295", "Stream limit per client connection."),
                flag("grpc-keepalive-min-time", DURATION, "5s", "Minimum interval allowed between client pings."),
                flag("grpc-keepalive-interval", DURATION, "2h", "Interval between server pings; 0 disables them."),
                flag("grpc-keepalive-timeout", DURATION, "20s", "Timeout for the response to a server ping."),
                flag("socket-reuse-port", BOOL, "false", "Set SO_REUSEPORT on listeners.")
                        .withFileKey("socket-options.reuse-port"),
                flag("socket-reuse-address", BOOL, "false", "Set SO_REUSEADDR on listeners.")
                        .withFileKey("socket-options.reuse-address"),
                flag(
                        "watch-progress-notify-interval",
                        DURATION,
                        "0s",
                        "Interval between progress notifications to idle watches; 0 means 10m."),
                flag(
                        "cors",
                        ORIGINS,
                        "",
                        "Origins allowed to send cross-origin requests, such as https://example.org; * allows all."),
                flag("host-whitelist", NAMES, "", "Host names that HTTP requests without TLS may use; * allows all."),
                flag("enable-grpc-gateway", BOOL, "true", "Serve the v3 API as JSON over HTTP under /v3/."),
                flag("enable-v2", BOOL, "true", "Serve etcd's v2 API under /v2/."),
                flag("enable-console", BOOL, "true", "Serve the web console under /ui/."),
                flag("console-read-only", BOOL, "false", "Allow no changes in the web console."),
                flag(
                        "enable-prometheus-sd",
                        BOOL,
                        "true",
                        "List the service instances for Prometheus at /sd/prometheus."));
    }

    static List<Flag> storage() {
        return List.of(
                flag(
                        "quota-backend-bytes",
                        INT64,
                        "0",
                        "Maximum size of the store in bytes; 0 means 2 GiB, and a negative number means no limit."),
                flag("auto-compaction-mode", TEXT, "periodic", "Retention mode: periodic (time) or revision (count)."),
                flag(
                        "auto-compaction-retention",
                        TEXT,
                        "0",
                        "History to keep: a duration or hours in periodic mode, or a count in revision mode;"
                                + " 0 keeps all. If the flag is not set, the member compacts when space is low."),
                flag(
                        "auto-compaction-min-retention",
                        DURATION,
                        "1m0s",
                        "Minimum history to keep when the member compacts to free space."),
                flag(
                        "auto-maintenance",
                        BOOL,
                        "true",
                        "When space is low, compact the history and reject the heaviest writers first."
                                + " Clear the NOSPACE alarm when space is available again."),
                flag("compaction-batch-limit", INT, "0", "Revisions removed per compaction batch; 0 means 1000."),
                flag("compaction-sleep-interval", DURATION, "0s", "Pause between compaction batches; 0 means 10ms."),
                flag(
                        "local-snapshot-dir",
                        TEXT,
                        "",
                        "Directory in which the member keeps four snapshots of its store."),
                flag("local-snapshot-interval", DURATION, "6h", "Time between the snapshots in --local-snapshot-dir."),
                flag("unsafe-no-fsync", BOOL, "false", "Do not sync writes to disk. Data may be lost."),
                flag("enable-failpoints", BOOL, "false", "For tests only: let GOFAIL_ variables inject faults."),
                flag("backend-batch-interval", DURATION, "0s", "Maximum time between backend commits.")
                        .withNoEffect(OTHER_ENGINE),
                flag("backend-batch-limit", INT, "0", "Maximum number of operations between backend commits.")
                        .withNoEffect(OTHER_ENGINE),
                flag("backend-bbolt-freelist-type", TEXT, "", "Freelist type of bbolt: array or map.")
                        .withNoEffect(OTHER_ENGINE),
                flag("bootstrap-defrag-threshold-megabytes", UINT, "0", "Threshold for defragmenting at startup.")
                        .withNoEffect("the store does not need defragmentation"),
                flag("memory-mlock", BOOL, "false", "Lock the member's memory to prevent swapping.")
                        .withNoEffect("a Java process cannot lock its memory"));
    }

    static List<Flag> diagnostics() {
        return List.of(
                flag("logger", TEXT, "zap", "Logger implementation. Only zap is supported."),
                flag("log-outputs", LIST, "default", "Log to default, stderr, stdout, systemd/journal or files."),
                flag("log-level", TEXT, "info", "Log level: debug, info, warn, error, panic or fatal."),
                flag("log-format", TEXT, "json", "Log format: json or console."),
                flag("enable-log-rotation", BOOL, "false", "Rotate the log file given in --log-outputs."),
                flag("log-rotation-config-json", TEXT, ROTATION, "Settings for log rotation, as JSON."),
                flag("warning-unary-request-duration", DURATION, "300ms", "Log requests that take longer than this."),
                flag("warning-apply-duration", DURATION, "100ms", "Warn if applying an entry takes longer than this."),
                flag("metrics", TEXT, "basic", "Level of detail of the metrics: basic or extensive."),
                flag("metrics-registry-prefixes", TEXT, "discovery", "Registry prefixes to export metrics for."),
                flag("enable-pprof", BOOL, "false", "Serve Go's profiling data.")
                        .withNoEffect("Pharos runs on the JVM; use the JDK's profiling tools"),
                flag("enable-distributed-tracing", BOOL, "false", "Export distributed traces.")
                        .withNoEffect(NO_TRACES),
                flag("distributed-tracing-address", TEXT, "localhost:4317", "Address of the trace collector.")
                        .withNoEffect(NO_TRACES),
                flag("distributed-tracing-service-name", TEXT, "etcd", "Service name in traces.")
                        .withNoEffect(NO_TRACES),
                flag("distributed-tracing-instance-id", TEXT, "", "Instance ID in traces.")
                        .withNoEffect(NO_TRACES),
                flag("distributed-tracing-sampling-rate", INT, "0", "Number of samples per million spans.")
                        .withNoEffect(NO_TRACES));
    }

    static List<Flag> checks() {
        return List.of(
                flag(
                        "corrupt-check-time",
                        DURATION,
                        "0s",
                        "Interval between corruption checks, which compare the members' data; 0 disables them."),
                flag("compact-hash-check-time", DURATION, "1m", "Interval between checks of compaction hashes."),
                flag("downgrade-check-time", DURATION, "5s", "Interval between checks of a downgrade's progress."),
                flag("feature-gates", GATES, "", "Feature gates to enable or disable, as Name=true,..."));
    }
}
