package dev.pharos.server.config;

import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.server.config.SecurityOptions.AuthOptions;
import dev.pharos.server.config.SecurityOptions.TlsClientAuth;
import dev.pharos.server.config.SecurityOptions.TlsFiles;
import dev.pharos.server.config.SecurityOptions.TlsPolicy;
import dev.pharos.server.config.SecurityOptions.TokenOptions;
import dev.pharos.server.config.ServerOptions.BootstrapOptions;
import dev.pharos.server.config.ServerOptions.DiagnosticsOptions;
import dev.pharos.server.config.ServerOptions.HttpOptions;
import dev.pharos.server.config.ServerOptions.HttpOptions.MetricsDetail;
import dev.pharos.server.config.ServerOptions.MemberOptions;
import dev.pharos.server.config.ServerOptions.RaftTiming;
import dev.pharos.server.config.ServerOptions.ServiceOptions;
import dev.pharos.server.config.ServerOptions.ServiceOptions.KeepAliveOptions;
import dev.pharos.server.config.ServerOptions.ServiceOptions.RequestLimits;
import dev.pharos.server.config.ServerOptions.ServiceOptions.SocketOptions;
import dev.pharos.server.config.ServerOptions.StorageOptions;
import dev.pharos.server.observation.log.LogEntry.LogField;
import dev.pharos.server.observation.log.LogOptions.LogRotation;
import dev.pharos.wire.internal.GoDuration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/** Creates {@link ServerOptions} from validated values, and replaces zero or empty values with their defaults. */
record ServerOptionsFactory(OptionValues values, AdvertisedAddresses addresses, EarlyLog log) {
    private static final long DEFAULT_QUOTA_BYTES = 2L << 30;
    private static final long LARGE_QUOTA_BYTES = 8L << 30;
    private static final int LARGE_REQUEST_BYTES = 10 << 20;
    private static final int DEFAULT_BCRYPT_COST = 10;
    private static final Duration MIN_PEER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration MIN_PROGRESS_INTERVAL = Duration.ofMillis(100);

    /**
     * Creates the options.
     *
     * @throws InvalidOptionException for the few values that are parsed only here
     */
    ServerOptions options() {
        MemberUrls urls = addresses.urls();
        return new ServerOptions(
                member(urls),
                bootstrap(urls),
                raft(),
                service(),
                storage(),
                security(),
                diagnostics(),
                FeatureGates.parse(values.text("feature-gates")));
    }

    private MemberOptions member(MemberUrls urls) {
        String name = values.text("name");
        String directory = values.text("data-dir");
        if (directory.isEmpty()) {
            directory = name + ".etcd";
            log.warn("'data-dir' was empty; using default", new LogField("data-dir", directory));
        }
        return new MemberOptions(
                name,
                Path.of(directory),
                values.nonEmpty("wal-dir").map(Path::of),
                urls,
                values.isTrue("force-new-cluster"));
    }

    private BootstrapOptions bootstrap(MemberUrls urls) {
        return new BootstrapOptions(
                addresses.initialCluster(urls),
                values.text("initial-cluster-state").equals("new")
                        ? BootstrapOptions.ClusterState.NEW
                        : BootstrapOptions.ClusterState.EXISTING,
                values.text("initial-cluster-token"),
                values.isTrue("auto-join"),
                values.nonEmpty("bootstrap-file").map(Path::of),
                values.isTrue("strict-reconfig-check"),
                values.intValue("max-learners"),
                discovery());
    }

    private String discoveryPasswordFromFile() {
        String file = values.text("discovery-password-file");
        try {
            return file.isEmpty()
                    ? ""
                    : Files.readString(Path.of(file)).lines().findFirst().orElse("");
        } catch (IOException unreadable) {
            throw new InvalidOptionException("cannot read --discovery-password-file " + file + ": " + unreadable);
        }
    }

    private ClusterDiscoveryOptions discovery() {
        String[] user = values.text("discovery-user").split(":", 2);
        String password = user.length > 1
                ? user[1]
                : values.nonEmpty("discovery-password").orElseGet(this::discoveryPasswordFromFile);
        return new ClusterDiscoveryOptions(
                values.names("discovery-endpoints"),
                values.text("discovery-token"),
                values.text("discovery-srv"),
                values.text("discovery-srv-name"),
                values.text("discovery"),
                new ClusterDiscoveryOptions.Timeouts(
                        values.duration("discovery-dial-timeout"),
                        values.duration("discovery-request-timeout"),
                        values.duration("discovery-keepalive-time"),
                        values.duration("discovery-keepalive-timeout")),
                new ClusterDiscoveryOptions.Credentials(
                        values.isTrue("discovery-insecure-transport"),
                        values.isTrue("discovery-insecure-skip-tls-verify"),
                        values.nonEmpty("discovery-cert"),
                        values.nonEmpty("discovery-key"),
                        values.nonEmpty("discovery-cacert"),
                        user[0],
                        password));
    }

    private RaftTiming raft() {
        return new RaftTiming(
                Duration.ofMillis(values.longValue("heartbeat-interval")),
                Duration.ofMillis(values.longValue("election-timeout")),
                values.isTrue("initial-election-tick-advance"),
                values.isTrue("pre-vote"),
                values.longValue("snapshot-count"),
                values.longValue("snapshot-catchup-entries"),
                peerTimeout("raft-read-timeout"),
                peerTimeout("raft-write-timeout"));
    }

    private Duration peerTimeout(String flag) {
        Duration given = values.duration(flag);
        if (given.compareTo(MIN_PEER_TIMEOUT) >= 0) {
            return given;
        }
        log.info(flag + " increased to minimum value: " + GoDuration.format(MIN_PEER_TIMEOUT));
        return MIN_PEER_TIMEOUT;
    }

    private ServiceOptions service() {
        int maxRequestBytes = values.intValue("max-request-bytes");
        if (maxRequestBytes > LARGE_REQUEST_BYTES) {
            log.warn(
                    "exceeded recommended request limit",
                    new LogField("max-request-bytes", maxRequestBytes),
                    new LogField("recommended-request-bytes", LARGE_REQUEST_BYTES));
        }
        return new ServiceOptions(
                new RequestLimits(
                        values.intValue("max-txn-ops"),
                        maxRequestBytes,
                        values.longValue("max-concurrent-streams"),
                        positive(values.intValue("max-connections-per-address"), Integer.MAX_VALUE)),
                new KeepAliveOptions(
                        values.duration("grpc-keepalive-min-time"),
                        values.duration("grpc-keepalive-interval"),
                        values.duration("grpc-keepalive-timeout")),
                http(),
                new SocketOptions(values.isTrue("socket-reuse-port"), values.isTrue("socket-reuse-address")),
                progressInterval());
    }

    private Duration progressInterval() {
        Duration interval = values.duration("watch-progress-notify-interval", Duration.ofMinutes(10));
        if (interval.compareTo(MIN_PROGRESS_INTERVAL) >= 0) {
            return interval;
        }
        log.warn(
                "--watch-progress-notify-interval is too short; using the minimum",
                new LogField("minimum", MIN_PROGRESS_INTERVAL));
        return MIN_PROGRESS_INTERVAL;
    }

    private HttpOptions http() {
        return new HttpOptions(
                FlagType.parseOrigins(values.text("cors")),
                values.names("host-whitelist"),
                values.isTrue("enable-grpc-gateway"),
                values.isTrue("enable-v2"),
                new HttpOptions.ConsoleOptions(
                        values.isTrue("enable-console"),
                        values.isTrue("enable-grpc-gateway") && !values.isTrue("console-read-only"),
                        values.isTrue("enable-prometheus-sd")),
                values.text("metrics").equals("extensive") ? MetricsDetail.EXTENSIVE : MetricsDetail.BASIC,
                values.names("metrics-registry-prefixes").stream()
                        .map(prefix -> prefix.replaceFirst("/+$", ""))
                        .filter(prefix -> !prefix.isEmpty())
                        .distinct()
                        .map(DiscoveryKeys::new)
                        .toList());
    }

    private StorageOptions storage() {
        return new StorageOptions(
                quota(),
                values.isTrue("unsafe-no-fsync") ? StorageOptions.Durability.UNSAFE : StorageOptions.Durability.SYNCED,
                positive(values.intValue("max-wals"), Integer.MAX_VALUE),
                new CompactionOptions(
                        values.isSet("auto-compaction-retention")
                                ? CompactionOptions.retention(
                                        values.text("auto-compaction-mode"), values.text("auto-compaction-retention"))
                                : new CompactionOptions.Retention.SpaceBased(
                                        values.duration("auto-compaction-min-retention")),
                        values.isTrue("auto-maintenance"),
                        positive(values.intValue("compaction-batch-limit"), 1000),
                        values.duration("compaction-sleep-interval", Duration.ofMillis(10))),
                values.duration("corrupt-check-time"),
                values.duration("compact-hash-check-time"),
                values.nonEmpty("local-snapshot-dir")
                        .map(directory -> new StorageOptions.LocalSnapshotOptions(
                                Path.of(directory), values.duration("local-snapshot-interval", Duration.ofHours(6)))));
    }

    private OptionalLong quota() {
        long bytes = values.longValue("quota-backend-bytes");
        if (bytes < 0) {
            return OptionalLong.empty();
        }
        if (bytes > LARGE_QUOTA_BYTES) {
            log.warn(
                    "quota exceeds the maximum value",
                    new LogField("quota-size-bytes", bytes),
                    new LogField("quota-maximum-size-bytes", LARGE_QUOTA_BYTES));
        }
        return OptionalLong.of(bytes == 0 ? DEFAULT_QUOTA_BYTES : bytes);
    }

    private static int positive(int number, int defaultValue) {
        return number > 0 ? number : defaultValue;
    }

    private SecurityOptions security() {
        TlsClientAuth clients = new TlsClientAuth(
                values.isTrue("client-cert-auth"), List.of(), values.names("client-cert-allowed-hostname"), true);
        TlsClientAuth peers = new TlsClientAuth(
                values.isTrue("peer-client-cert-auth"),
                values.names("peer-cert-allowed-cn"),
                values.names("peer-cert-allowed-hostname"),
                values.isTrue("peer-skip-client-san-verification"));
        return new SecurityOptions(
                tls("", "client-", clients),
                tls("peer-", "peer-client-", peers),
                new TlsPolicy(
                        values.names("cipher-suites"),
                        values.nonEmpty("tls-min-version").orElse("TLS1.2"),
                        values.nonEmpty("tls-max-version"),
                        values.intValue("self-signed-cert-validity")),
                auth(),
                values.nonEmpty("audit-log").map(this::audit));
    }

    private SecurityOptions.AuditOptions audit(String file) {
        int megabytes = positive(values.intValue("audit-log-max-size"), Integer.MAX_VALUE);
        return new SecurityOptions.AuditOptions(
                Path.of(file), new LogRotation(megabytes, 0, values.intValue("audit-log-max-backups"), false));
    }

    private TlsFiles tls(String prefix, String dialPrefix, TlsClientAuth callers) {
        return new TlsFiles(
                values.nonEmpty(prefix + "cert-file"),
                values.nonEmpty(prefix + "key-file"),
                values.nonEmpty(dialPrefix + "cert-file"),
                values.nonEmpty(dialPrefix + "key-file"),
                values.nonEmpty(prefix + "trusted-ca-file"),
                values.nonEmpty((prefix.isEmpty() ? "client-" : prefix) + "crl-file"),
                callers,
                values.isTrue(prefix + "auto-tls")
                        && !(values.hasText(prefix + "cert-file") && values.hasText(prefix + "key-file")));
    }

    private AuthOptions auth() {
        int cost = values.intValue("bcrypt-cost");
        if (cost < 4 || cost > 31) {
            log.warn(
                    "use default bcrypt cost instead of the invalid given cost",
                    new LogField("default-cost", DEFAULT_BCRYPT_COST),
                    new LogField("given-cost", cost));
            cost = DEFAULT_BCRYPT_COST;
        }
        Duration ttl = Duration.ofSeconds(values.intValue("auth-token-ttl"));
        return new AuthOptions(
                TokenOptions.parse(values.text("auth-token")),
                cost,
                ttl.isZero() ? Duration.ofMinutes(5) : ttl,
                values.isTrue("reject-empty-passwords"));
    }

    private DiagnosticsOptions diagnostics() {
        if (LogFlags.isCompressionRequested(values)) {
            log.warn("log compression is not supported; rotated log files are not compressed");
        }
        return new DiagnosticsOptions(
                LogFlags.read(values),
                values.duration("warning-unary-request-duration"),
                values.duration("warning-apply-duration"),
                values.duration("downgrade-check-time"),
                values.isTrue("enable-failpoints"));
    }
}
