package dev.pharos.agent;

import dev.pharos.client.Client;
import dev.pharos.client.ClientBuilder;
import dev.pharos.client.channel.ConnectionOptions.MessageLimits;
import dev.pharos.client.channel.TlsOptions;
import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.dns.SrvRecord;
import dev.pharos.wire.dns.SrvResolver;
import dev.pharos.wire.dns.SrvResolver.SrvLookupException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags that say how the agent connects to a cluster. They take precedence over the variables of etcdctl. */
final class ClusterFlags {
    @Mixin
    final Members members = new Members();

    @Option(names = "--user", paramLabel = "NAME", description = "the agent's own user; or ETCDCTL_USER")
    @Nullable
    String user;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "file with its password; or ETCDCTL_PASSWORD_FILE")
    @Nullable
    String passwordFile;

    @Option(names = "--cacert", paramLabel = "FILE", description = "CA certificates of the members; or ETCDCTL_CACERT")
    @Nullable
    String caCertificates;

    @Option(names = "--cert", paramLabel = "FILE", description = "certificate of the agent; or ETCDCTL_CERT")
    @Nullable
    String certificate;

    @Option(names = "--key", paramLabel = "FILE", description = "key of that certificate; or ETCDCTL_KEY")
    @Nullable
    String key;

    @Option(names = "--insecure-skip-tls-verify", description = "don't check the members' certificates")
    boolean skipsVerification;

    @Option(
            names = "--endpoints-auto-sync-interval",
            paramLabel = "TIME",
            defaultValue = "0s",
            description = "how often to learn new members; 0s for never")
    Duration syncInterval = Duration.ZERO;

    @Option(
            names = "--dial-keepalive-time",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "how often to ping the member; 0s for never")
    Duration pingInterval = Duration.ZERO;

    @Option(
            names = "--dial-keepalive-timeout",
            paramLabel = "TIME",
            defaultValue = "5s",
            description = "how long to wait for its answer")
    Duration pingTimeout = Duration.ZERO;

    @Option(names = "--max-recv-bytes", paramLabel = "BYTES", description = "largest response of the cluster")
    int maxResponseBytes = Integer.MAX_VALUE;

    boolean hasCertificate() {
        return setting(certificate, "CERT").isPresent();
    }

    private static Optional<String> setting(@Nullable String flag, String variable) {
        return Optional.ofNullable(flag != null ? flag : System.getenv("ETCDCTL_" + variable))
                .filter(value -> !value.isEmpty());
    }

    /** Creates a client of the members at these URLs, which are separated by commas. */
    Client connect(String urls) {
        Map<String, String> settings = new HashMap<>(System.getenv());
        settings.put("ETCDCTL_ENDPOINTS", urls);
        settings.put("ETCDCTL_USER", setting(user, "USER").orElse(""));
        settings.put(
                "ETCDCTL_PASSWORD_FILE", setting(passwordFile, "PASSWORD_FILE").orElse(""));
        settings.keySet().removeAll(List.of("ETCDCTL_CACERT", "ETCDCTL_CERT", "ETCDCTL_KEY"));
        ClientBuilder builder = Client.builder()
                .environment(settings)
                .keepAlive(pingInterval, pingTimeout)
                .messageLimits(new MessageLimits(MessageLimits.defaults().maxSendBytes(), maxResponseBytes));
        tls().ifPresent(builder::tls);
        return (syncInterval.isZero() ? builder : builder.autoSyncInterval(syncInterval)).build();
    }

    /** Creates a client for the calls of others, which may have passwords and tokens even if the agent has no user. */
    Client connectForProxy(String urls) {
        if (tls().isPresent()
                && Stream.of(urls.split(",", -1))
                        .filter(url -> !url.isBlank())
                        .anyMatch(url -> Endpoint.parse(url.strip()).scheme() == Endpoint.Scheme.HTTP)) {
            throw new IllegalArgumentException("TLS options are set, but the logins of callers would be sent without"
                    + " TLS; change http:// to https:// in --endpoints, or remove the TLS options");
        }
        return connect(urls);
    }

    private Optional<TlsOptions> tls() {
        TlsOptions tls = new TlsOptions(
                setting(caCertificates, "CACERT").map(Path::of),
                setting(certificate, "CERT").map(Path::of),
                setting(key, "KEY").map(Path::of),
                skipsVerification ? TlsOptions.Verification.SKIPPED : TlsOptions.Verification.CHECKED,
                Optional.empty());
        return tls.equals(TlsOptions.defaults()) ? Optional.empty() : Optional.of(tls);
    }

    /** The flags that say where the members are. */
    static final class Members {
        @Option(
                names = "--endpoints",
                paramLabel = "URLS",
                defaultValue = "${env:ETCDCTL_ENDPOINTS:-127.0.0.1:2379}",
                description = "members of the cluster, separated by commas; or ETCDCTL_ENDPOINTS")
        String endpoints = "";

        @Option(
                names = "--discovery-srv",
                paramLabel = "DOMAIN",
                description = "find the members in SRV records instead")
        @Nullable
        String domain;

        @Option(
                names = "--discovery-srv-name",
                paramLabel = "NAME",
                description = "suffix of the service in those records")
        @Nullable
        String serviceSuffix;

        @Option(names = "--insecure-discovery", description = "also use records of members without TLS")
        boolean acceptsPlaintext;

        /** A member, with its priority and weight if it was found in DNS. */
        record Member(String url, int priority, int weight) {}

        /** Returns the URLs of the members, separated by commas. */
        String urls() throws IOException {
            return find().stream().map(Member::url).collect(Collectors.joining(","));
        }

        List<Member> find() throws IOException {
            if (domain == null || domain.isEmpty()) {
                return Stream.of(endpoints.split(",", -1))
                        .map(url -> new Member(url, 0, 0))
                        .toList();
            }
            List<Member> found = new ArrayList<>();
            List<String> failures = new ArrayList<>();
            String suffix =
                    (serviceSuffix == null || serviceSuffix.isEmpty() ? "" : "-" + serviceSuffix) + "._tcp." + domain;
            for (String scheme : acceptsPlaintext ? List.of("https", "http") : List.of("https")) {
                try {
                    String service = (scheme.equals("https") ? "_etcd-client-ssl" : "_etcd-client") + suffix;
                    for (SrvRecord place : SrvResolver.fromSystemProperty().places(service)) {
                        found.add(new Member(scheme + "://" + place.hostAndPort(), place.priority(), place.weight()));
                    }
                } catch (SrvLookupException missing) {
                    failures.add(missing.getMessage());
                }
            }
            if (found.isEmpty()) {
                throw new IOException("--discovery-srv finds no member (" + String.join("; ", failures) + ")"
                        + (acceptsPlaintext ? "" : "; for members without TLS, add --insecure-discovery"));
            }
            return found;
        }
    }
}
