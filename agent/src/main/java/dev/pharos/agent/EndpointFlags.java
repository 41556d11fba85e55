package dev.pharos.agent;

import dev.pharos.agent.etcd.EtcdProxy;
import dev.pharos.agent.etcd.ProxyListener;
import dev.pharos.agent.etcd.ProxyMembers;
import dev.pharos.agent.etcd.ProxyTls;
import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.client.internal.Namespace;
import dev.pharos.runtime.process.CertificateAuthority;
import dev.pharos.wire.internal.tls.PemFiles;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags of the etcd endpoint. Most have the names of {@code etcd grpc-proxy start}. */
final class EndpointFlags {
    static final String DEFAULT_ADDRESS = "127.0.0.1:23790";
    private static final List<String> TLS_VERSIONS = List.of("TLS1.2", "TLS1.3");

    @Option(
            names = "--listen-addr",
            paramLabel = "HOST:PORT",
            description = "address of the etcd endpoint, or off; by default " + DEFAULT_ADDRESS)
    @Nullable
    String address;

    @Option(
            names = "--follow",
            paramLabel = "PREFIX",
            description = "serve reads of this key prefix from a local copy; repeatable")
    @Nullable
    List<String> followed;

    @Option(names = "--follow-max-bytes", paramLabel = "BYTES", description = "memory limit per followed prefix")
    long maxViewBytes = AgentMemoryPlan.COPY_BYTES;

    @Option(
            names = "--max-shared-watches",
            paramLabel = "NUMBER",
            description = "maximum number of distinct watches that clients share")
    int maxSharedWatches = 1000;

    @Option(names = "--namespace", paramLabel = "PREFIX", description = "prefix to add to the keys of all clients")
    @Nullable
    String namespace;

    @Option(names = "--metrics-addr", paramLabel = "URL", description = "additional address for /health and /metrics")
    @Nullable
    String metricsUrl;

    @Option(
            names = "--advertise-client-url",
            paramLabel = "URL",
            description = "address to return in member lists instead of the cluster members")
    @Nullable
    String advertisedUrl;

    @Option(
            names = "--resolver-prefix",
            paramLabel = "PREFIX",
            description = "register this proxy under the key prefix, and return all registered proxies in member lists")
    @Nullable
    String resolverPrefix;

    @Option(names = "--resolver-ttl", paramLabel = "SECONDS", description = "TTL of the --resolver-prefix key")
    int resolverTtlSeconds = 60;

    @Option(names = "--cert-file", paramLabel = "FILE", description = "TLS server certificate of the agent")
    @Nullable
    String certificate;

    @Option(names = "--key-file", paramLabel = "FILE", description = "private key for --cert-file")
    @Nullable
    String key;

    @Option(names = "--trusted-ca-file", paramLabel = "FILE", description = "require client certs from these CAs")
    @Nullable
    String clientAuthorities;

    @Option(names = "--client-crl-file", paramLabel = "FILE", description = "revocation list for client certificates")
    @Nullable
    String revocationList;

    @Option(names = "--auto-tls", description = "use TLS with a self-signed certificate, stored in --data-dir")
    boolean isSelfSigned;

    @Option(
            names = "--self-signed-cert-validity",
            paramLabel = "YEARS",
            description = "validity period of the --auto-tls certificate")
    int selfSignedYears = 1;

    @Option(
            names = "--listen-cipher-suites",
            split = ",",
            paramLabel = "NAME",
            description = "allowed cipher suites for TLS 1.2")
    @Nullable
    List<String> cipherSuites;

    @Option(names = "--tls-min-version", paramLabel = "VERSION", description = "minimum TLS version: TLS1.2 or TLS1.3")
    String minTlsVersion = "TLS1.2";

    @Option(names = "--tls-max-version", paramLabel = "VERSION", description = "maximum TLS version: TLS1.2 or TLS1.3")
    String maxTlsVersion = "TLS1.3";

    @Option(names = "--max-send-bytes", paramLabel = "BYTES", description = "maximum size of a client request")
    int maxRequestBytes = 16 << 20;

    @Option(names = "--max-concurrent-streams", paramLabel = "NUMBER", description = "open call limit per connection")
    long maxCalls = Integer.MAX_VALUE;

    @Option(
            names = "--grpc-keepalive-min-time",
            paramLabel = "TIME",
            defaultValue = "5s",
            description = "minimum interval between pings from a client")
    Duration minPingInterval = Duration.ZERO;

    @Option(
            names = "--grpc-keepalive-interval",
            paramLabel = "TIME",
            defaultValue = "2h",
            description = "how often to ping idle clients; 0s disables pings")
    Duration pingInterval = Duration.ZERO;

    @Option(
            names = "--grpc-keepalive-timeout",
            paramLabel = "TIME",
            defaultValue = "20s",
            description = "how long to wait for a client to respond to a ping")
    Duration pingTimeout = Duration.ZERO;

    @Option(
            names = {"--debug", "--experimental-enable-grpc-logging"},
            description = "log each call to the etcd endpoint")
    boolean logsCalls;

    @Option(names = "--enable-pprof", hidden = true)
    boolean wantsProfiler;

    @Option(names = "--permit-without-stream", hidden = true)
    boolean wantsIdlePings;

    @Option(names = "--experimental-serializable-ordering", hidden = true)
    boolean wantsOrdering;

    @Option(names = "--experimental-leasing-prefix", hidden = true)
    @Nullable
    String leasingPrefix;

    /** etcd treats a flag with an empty value as unset. */
    static Optional<String> given(@Nullable String flag) {
        return Optional.ofNullable(flag).filter(text -> !text.isEmpty());
    }

    /** Returns a line for the log about each flag of etcd's proxy that is given but has no effect. */
    List<String> ignoredFlags() {
        List<String> lines = new ArrayList<>();
        if (wantsProfiler) {
            lines.add("--enable-pprof has no effect; profile the agent with jcmd PID JFR.start");
        }
        if (wantsIdlePings) {
            lines.add("--permit-without-stream has no effect; the agent pings a member only while calls are open");
        }
        if (wantsOrdering) {
            lines.add("--experimental-serializable-ordering has no effect; use --follow for monotonic reads");
        }
        if (given(leasingPrefix).isPresent()) {
            lines.add("--experimental-leasing-prefix has no effect; use --follow for local reads");
        }
        return lines;
    }

    EtcdProxy.Options proxy(String hostName, String listenAddress) {
        if (resolverTtlSeconds < 1 && given(resolverPrefix).isPresent()) {
            throw new IllegalArgumentException("--resolver-ttl must be at least 1 with --resolver-prefix");
        }
        Optional<ProxyMembers.Options> members = given(advertisedUrl)
                .or(() -> given(resolverPrefix).map(prefix -> listenAddress))
                .map(url -> new ProxyMembers.Options(
                        hostName, url, given(resolverPrefix).orElse(""), Duration.ofSeconds(resolverTtlSeconds)));
        return new EtcdProxy.Options(
                Objects.requireNonNullElse(followed, List.<String>of()).stream()
                        .map(Bytes::fromUtf8)
                        .toList(),
                requirePositive("--follow-max-bytes", maxViewBytes),
                maxSharedWatches,
                new Namespace(Bytes.fromUtf8(given(namespace).orElse(""))),
                members,
                logsCalls ? Level.INFO : Level.TRACE);
    }

    ProxyListener.Options listener(InetSocketAddress listenAddress, Optional<ProxyTls> tls) {
        return new ProxyListener.Options(
                listenAddress,
                tls,
                new ProxyListener.Pings(minPingInterval, pingInterval, pingTimeout),
                (int) requirePositive("--max-send-bytes", maxRequestBytes),
                (int) Math.min(requirePositive("--max-concurrent-streams", maxCalls), Integer.MAX_VALUE));
    }

    private static long requirePositive(String flag, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(flag + " must be at least 1, not " + value);
        }
        return value;
    }

    Optional<ProxyTls> tls(Path dataDir, InetSocketAddress listenAddress) throws IOException {
        if (given(certificate).isPresent() != given(key).isPresent()) {
            throw new IllegalArgumentException("--cert-file and --key-file must be specified together");
        }
        if (given(revocationList).isPresent() && given(clientAuthorities).isEmpty()) {
            throw new IllegalArgumentException("--client-crl-file requires --trusted-ca-file");
        }
        if (given(certificate).isEmpty() && !isSelfSigned) {
            if (given(clientAuthorities).isPresent()) {
                throw new IllegalArgumentException("--trusted-ca-file requires --cert-file and --key-file");
            }
            return Optional.empty();
        }
        Path directory = dataDir.resolve("fixtures").resolve("proxy");
        Path certificateFile = given(certificate).map(Path::of).orElse(directory.resolve("cert.pem"));
        Path keyFile = given(key).map(Path::of).orElse(directory.resolve("key.pem"));
        if (given(certificate).isEmpty()) {
            int years = (int) requirePositive("--self-signed-cert-validity", selfSignedYears);
            selfSign(certificateFile, keyFile, listenAddress.getAddress(), years);
        }
        return Optional.of(new ProxyTls(new ProxyTls.Options(
                certificateFile,
                keyFile,
                given(clientAuthorities).map(Path::of),
                given(revocationList).map(Path::of),
                tlsProtocols(),
                Objects.requireNonNullElse(cipherSuites, List.<String>of()).stream()
                        .filter(suite -> !suite.isEmpty())
                        .toList())));
    }

    private List<String> tlsProtocols() {
        int min = TLS_VERSIONS.indexOf(given(minTlsVersion).orElse("TLS1.2"));
        int max = TLS_VERSIONS.indexOf(given(maxTlsVersion).orElse("TLS1.3"));
        if (min < 0 || max < min) {
            throw new IllegalArgumentException(
                    "--tls-min-version and --tls-max-version must be TLS1.2 or TLS1.3, and the minimum must not"
                            + " exceed the maximum; got " + minTlsVersion + " and " + maxTlsVersion);
        }
        return TLS_VERSIONS.subList(min, max + 1).stream()
                .map(version -> version.replace("TLS", "TLSv"))
                .toList();
    }

    /** Creates a certificate for loopback and an address, unless an unexpired certificate exists. */
    private static void selfSign(Path certificate, Path key, InetAddress address, int years) throws IOException {
        if (Files.exists(certificate)
                && PemFiles.loadCertificates(certificate)[0]
                        .getNotAfter()
                        .toInstant()
                        .isAfter(Instant.now())) {
            return;
        }
        List<String> hosts = List.of("localhost", "127.0.0.1", "::1", address.getHostAddress());
        try {
            CertificateAuthority.write(
                    CertificateAuthority.selfSigned(hosts, Duration.ofDays(365L * years)), certificate, key);
        } catch (IllegalStateException failure) {
            throw new IOException("--auto-tls " + failure.getMessage() + "; use --cert-file and --key-file", failure);
        }
    }
}
