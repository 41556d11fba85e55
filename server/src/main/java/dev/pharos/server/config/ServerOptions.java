package dev.pharos.server.config;

import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.kvstore.cluster.InitialCluster;
import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.server.observation.log.LogOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

    /** The host names that this member advertises and those of {@code --host-whitelist}, in lower case. */
    public Set<String> ownHosts() {
        MemberUrls urls = member.urls();
        Stream<String> hosts = Stream.of(urls.advertiseClient(), urls.advertisePeer())
                .flatMap(List::stream)
                .filter(url -> !url.isUnix())
                .map(ServerUrl::host);
        return Stream.concat(hosts, service.http().hostWhitelist().stream())
                .map(host -> host.toLowerCase(Locale.ROOT))
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * The name, directories and URLs of this member.
     *
     * @param walDir directory of the write-ahead log if it isn't in {@code dataDir}
     * @param forceNewCluster whether to continue as the only member with the existing data
     */
    public record MemberOptions(
            String name, Path dataDir, Optional<Path> walDir, MemberUrls urls, boolean forceNewCluster) {}

    /**
     * How a member without data founds or joins a cluster.
     *
     * @param initialCluster the first members as {@code name=url,...}; empty when discovery finds them.
     *     {@link InitialCluster#parse} reads it; it need not be valid when the member already has data
     * @param autoJoin whether a member without data adds itself to the running cluster
     * @param file if set, a member without data founds the cluster only while this file exists
     */
    public record BootstrapOptions(
            String initialCluster,
            ClusterState state,
            String token,
            boolean autoJoin,
            Optional<Path> file,
            boolean strictReconfigCheck,
            int maxLearners,
            ClusterDiscoveryOptions discovery) {
        /** Whether the member founds a new cluster or joins an existing one. */
        public enum ClusterState {
            NEW,
            EXISTING
        }
    }

    /**
     * The timeouts and snapshot intervals of Raft.
     *
     * @param heartbeat interval of the leader's heartbeats, and the length of a tick
     * @param election election timeout: how long a follower waits without a leader
     * @param initialElectionTickAdvance accepted for compatibility; has no effect
     * @param snapshotCount applied entries between two snapshots
     * @param snapshotCatchupEntries entries kept from before a snapshot, for members that lag
     */
    public record RaftTiming(
            Duration heartbeat,
            Duration election,
            boolean initialElectionTickAdvance,
            boolean preVote,
            long snapshotCount,
            long snapshotCatchupEntries,
            Duration peerReadTimeout,
            Duration peerWriteTimeout) {
        /** The election timeout in ticks. */
        public int electionTicks() {
            return (int) (election.toMillis() / heartbeat.toMillis());
        }
    }

    /** Options for serving clients. */
    public record ServiceOptions(
            RequestLimits limits,
            KeepAliveOptions keepAlive,
            HttpOptions http,
            SocketOptions sockets,
            Duration watchProgressInterval) {
        /** Limits for the requests of a client. */
        public record RequestLimits(
                int maxTxnOps, int maxRequestBytes, long maxConcurrentStreams, int maxConnectionsPerAddress) {}

        /**
         * Keepalive pings on client connections.
         *
         * @param minTime shortest time allowed between a client's pings; a client that violates it three times in a row
         *     is disconnected with {@code too_many_pings}. Without an open call, one ping in two hours is allowed
         * @param interval time between the server's pings; zero turns them off
         */
        public record KeepAliveOptions(Duration minTime, Duration interval, Duration timeout) {}

        /**
         * Options of listening sockets.
         *
         * @param reusePort {@code SO_REUSEPORT}: several sockets may listen on the port and share its connections
         * @param reuseAddress {@code SO_REUSEADDR}: the address may still have closing connections; always on in Unix
         */
        public record SocketOptions(boolean reusePort, boolean reuseAddress) {
            public static final SocketOptions NO_REUSE = new SocketOptions(false, false);
        }
    }

    /**
     * Options of the store and the write-ahead log.
     *
     * @param quotaBytes size at which writes are rejected; empty for no limit
     * @param maxLogFiles how many log files to keep that a restart no longer needs, at least 1
     * @param corruptCheckInterval time between comparisons of the members' data; zero turns them off
     */
    public record StorageOptions(
            OptionalLong quotaBytes,
            Durability durability,
            int maxLogFiles,
            CompactionOptions compaction,
            Duration corruptCheckInterval,
            Duration compactHashCheckInterval,
            Optional<LocalSnapshotOptions> localSnapshots) {

        /** Where and how often the member saves a snapshot of its store. */
        public record LocalSnapshotOptions(Path directory, Duration interval) {}

        /** Whether acknowledged writes are synced to disk. */
        public enum Durability {
            SYNCED,
            UNSAFE
        }
    }

    /**
     * Options for logging and for warnings about slow requests.
     *
     * @param slowRequestThreshold log requests that take longer
     * @param slowApplyThreshold log entries that take longer to apply
     * @param hasFailpoints whether environment variables may enable failpoints
     */
    public record DiagnosticsOptions(
            LogOptions log,
            Duration slowRequestThreshold,
            Duration slowApplyThreshold,
            Duration downgradeCheckInterval,
            boolean hasFailpoints) {}

    /**
     * Options of the HTTP server.
     *
     * @param corsOrigins origins that may send cross-origin requests; {@code *} allows all
     * @param hostWhitelist the only host names that plaintext requests may use; {@code *} allows all; may be empty
     * @param jsonGateway whether to serve the JSON gateway under {@code /v3/}
     * @param v2Api whether to serve etcd's v2 API under {@code /v2/}
     * @param metrics which metrics to record: the flag {@code --metrics}
     * @param registries the registries whose services are exported as metrics
     */
    public record HttpOptions(
            List<String> corsOrigins,
            List<String> hostWhitelist,
            boolean jsonGateway,
            boolean v2Api,
            ConsoleOptions console,
            MetricsDetail metrics,
            List<DiscoveryKeys> registries) {
        /** The level of detail of the metrics. */
        public enum MetricsDetail {
            BASIC,
            /** Adds histograms of the duration of gRPC calls, by method. */
            EXTENSIVE
        }

        /** What is served under {@code /ui/} and {@code /sd/}. */
        public record ConsoleOptions(boolean isEnabled, boolean allowsChanges, boolean servesPrometheus) {}

        public HttpOptions {
            registries = List.copyOf(registries);
            corsOrigins = List.copyOf(corsOrigins);
            hostWhitelist = List.copyOf(hostWhitelist);
        }
    }
}
