package dev.pharos.agent;

import dev.pharos.client.Client;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.client.model.Endpoint;
import dev.pharos.runtime.process.DynamicOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags that say how the agent connects to a cluster. */
final class ClusterFlags {
    @Mixin
    final DynamicOptions common = optionsFor(ConnectionFlags.ALL);

    @Option(
            names = "--endpoints-auto-sync-interval",
            paramLabel = "TIME",
            description = "0s keeps the agent from following the members; any other time makes it follow them even"
                    + " from a DNS alias or a load balancer")
    @Nullable
    Duration syncInterval;

    @Option(
            names = "--dial-keepalive-time",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "how often to ping the connected member; 0s disables pings")
    Duration pingInterval = Duration.ZERO;

    @Option(
            names = "--dial-keepalive-timeout",
            paramLabel = "TIME",
            defaultValue = "5s",
            description = "how long to wait for the member to respond to a ping")
    Duration pingTimeout = Duration.ZERO;

    @Option(names = "--max-recv-bytes", paramLabel = "BYTES", description = "maximum size of a cluster response")
    int maxResponseBytes = Integer.MAX_VALUE;

    boolean hasCertificate() {
        return values(common).value("cert").isPresent();
    }

    /** Returns the URLs of the members, separated by commas. */
    String urls() throws IOException {
        return members(common).stream().map(ConnectionFlags.Member::url).collect(Collectors.joining(","));
    }

    /** Creates a client of the members at these URLs, which are separated by commas. */
    Client connect(String urls) {
        return connect(urls, maxResponseBytes);
    }

    private Client connect(String urls, int maxBytes) {
        Client client = values(common)
                .with("discovery-srv", "")
                .with("endpoints", urls)
                .builder()
                .keepAlive(pingInterval, pingTimeout)
                .maxResponseBytes(maxBytes)
                .followMembers(!Duration.ZERO.equals(syncInterval))
                .build();
        if (syncInterval != null) {
            client.rpc().channel().bypassProxies();
        }
        return client;
    }

    /** Creates a client for forwarded calls, which may carry passwords and tokens even if the agent has no user. */
    Client connectForProxy(String urls) {
        return connectForProxy(urls, maxResponseBytes);
    }

    Client connectForProxy(String urls, int maxBytes) {
        if (values(common).tls().isPresent()
                && Stream.of(urls.split(",", -1))
                        .filter(url -> !url.isBlank())
                        .anyMatch(url -> Endpoint.parse(url.strip()).scheme() == Endpoint.Scheme.HTTP)) {
            throw new IllegalArgumentException(
                    "TLS options are set, but the credentials of clients would be sent without"
                            + " TLS; change http:// to https:// in --endpoints, or remove the TLS options");
        }
        return connect(urls, maxBytes);
    }

    static DynamicOptions optionsFor(List<ConnectionFlags.Definition> flags) {
        DynamicOptions options = new DynamicOptions();
        flags.forEach(flag -> options.add(flag.name(), flag.label(), flag.description()));
        return options;
    }

    private static ConnectionFlags values(DynamicOptions options) {
        return ConnectionFlags.of(options.given(), System.getenv());
    }

    /** Returns the members. A failed SRV lookup is an {@link IOException}, not a usage error. */
    static List<ConnectionFlags.Member> members(DynamicOptions options) throws IOException {
        try {
            return values(options).members();
        } catch (IllegalArgumentException none) {
            throw new IOException(none.getMessage(), none);
        }
    }
}
