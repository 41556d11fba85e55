package dev.pharos.server.network.tls;

import static dev.pharos.wire.internal.DetachedFutures.repeat;

import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.runtime.process.CertificateAuthority;
import dev.pharos.server.config.MemberUrls;
import dev.pharos.server.config.SecurityOptions.TlsFiles;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.observation.metrics.SecurityMetrics;
import dev.pharos.wire.internal.tls.PemFiles;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The TLS of one member, for clients and for peers. Generates certificates for {@code --auto-tls}, and checks the files
 * every second: it closes connections whose certificate was revoked, and warns before a certificate expires.
 */
public final class MemberTls implements AutoCloseable {
    private static final Duration WARNING_AHEAD = Duration.ofDays(30);
    private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    private final ServerOptions options;
    private final SecurityMetrics metrics;
    private final ServerLog log;
    private final TlsContext clients;
    private final TlsContext peers;
    private final ScheduledExecutorService monitor =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("tls-monitor", true));

    /**
     * Loads the files and starts to monitor them.
     *
     * @throws ServerStartException if they can't be used
     */
    public MemberTls(ServerOptions options, SecurityMetrics metrics, ServerLog log) {
        this.metrics = metrics;
        this.options = options;
        this.log = log;
        MemberUrls urls = options.member().urls();
        this.clients = open("client", options.security().client(), urls.listenClient(), urls.advertiseClient());
        this.peers = open("peer", options.security().peer(), urls.listenPeer(), urls.advertisePeer());
        for (TlsContext context : List.of(clients, peers)) {
            if (!context.refresh().firstToExpire().isEmpty()) {
                repeat(monitor, new FileCheck(context), 0, 1, TimeUnit.SECONDS);
            }
        }
    }

    private TlsContext open(String side, TlsFiles files, List<ServerUrl> listened, List<ServerUrl> advertised) {
        for (ServerUrl url : listened) {
            if (files.isPresent() && !url.isSecure()) {
                log.warn("a certificate is configured, but this URL does not use TLS; change its scheme to https://")
                        .with(side + "-url", url.toString())
                        .write();
            }
        }
        TlsFiles effective = files.selfSigned()
                ? generate(side, files, Stream.concat(listened.stream(), advertised.stream()))
                : files;
        // With pharos init, a certificate for another host was copied to the wrong machine. etcd accepts one.
        List<String> requiredHosts = options.bootstrap().file().isPresent()
                ? advertised.stream().map(ServerUrl::host).toList()
                : List.of();
        return new TlsContext(
                side + "s",
                effective,
                requiredHosts,
                options.security().policy(),
                () -> metrics.rejectedConnections.with(side + "s").increment(),
                log);
    }

    /** Uses the certificate of an earlier start, unless it expires soon. The files are where etcd has them. */
    private TlsFiles generate(String side, TlsFiles files, Stream<ServerUrl> urls) {
        Path directory = options.member().dataDir().resolve("fixtures").resolve(side);
        Path certificate = directory.resolve("cert.pem");
        Path key = directory.resolve("key.pem");
        if (!isUsable(certificate, key)) {
            List<String> hosts = urls.map(url -> url.isUnix() ? "localhost" : url.host())
                    .distinct()
                    .toList();
            Duration validity =
                    Duration.ofDays(365L * options.security().policy().selfSignedYears());
            CertificateAuthority.write(CertificateAuthority.selfSigned(hosts, validity), certificate, key);
            log.info("generated a self-signed certificate")
                    .with("path", certificate.toString())
                    .write();
        }
        return files.withCertificate(certificate.toString(), key.toString());
    }

    private static boolean isUsable(Path certificate, Path key) {
        try {
            return !expiresSoon(PemFiles.loadIdentity(certificate, key).chain().get(0));
        } catch (IllegalArgumentException missingOrTorn) {
            return false;
        }
    }

    private static boolean expiresSoon(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant().isBefore(Instant.now().plus(WARNING_AHEAD));
    }

    /** Returns the certificate of each file that expires first, by its use, such as {@code server for clients}. */
    public Map<String, X509Certificate> firstToExpire() {
        Map<String, X509Certificate> certificates = new LinkedHashMap<>();
        for (TlsContext context : List.of(clients, peers)) {
            context.refresh()
                    .firstToExpire()
                    .forEach((use, certificate) -> certificates.put(use + " for " + context.name(), certificate));
        }
        return certificates;
    }

    /** Whether a caller needs no certificate for one of the peer ports. */
    public boolean hasOpenPeerPort() {
        boolean hasAuthority = options.security().peer().caFile().isPresent();
        return options.member().urls().listenPeer().stream()
                .anyMatch(url -> !url.isUnix() && !(url.isSecure() && hasAuthority));
    }

    /** Warns if the peer port allows bypassing authentication. Call it when authentication is found to be enabled. */
    public void warnOfOpenPeerPort() {
        if (hasOpenPeerPort()) {
            log.warn("authentication is enabled, but the peer port does not require a certificate, so anyone who can"
                            + " reach the port can control the cluster; use https peer URLs and --peer-trusted-ca-file"
                            + " (see docs/operate/security.md)")
                    .write();
        }
    }

    public TlsContext clients() {
        return clients;
    }

    public TlsContext peers() {
        return peers;
    }

    @Override
    public void close() {
        monitor.shutdownNow();
        clients.close();
        peers.close();
    }

    /** Owned by the monitor's thread. */
    private final class FileCheck implements Runnable {
        private final TlsContext context;
        private TlsMaterial seen;
        private Instant nextWarning = Instant.MIN;

        FileCheck(TlsContext context) {
            this.context = context;
            this.seen = context.refresh();
        }

        @Override
        public void run() {
            TlsMaterial current = context.refresh();
            metrics.reloadFailed.with(context.name()).set(context.hasReloadFailed() ? 1 : 0);
            if (!current.equals(seen)) {
                context.closeRevokedConnections();
                seen = current;
                nextWarning = Instant.MIN;
                log.info("reloaded TLS files").with("for", context.name()).write();
            }
            if (Instant.now().isAfter(nextWarning)) {
                nextWarning = Instant.now().plus(WARNING_INTERVAL);
                current.firstToExpire().forEach(this::reportExpiry);
            }
        }

        private void reportExpiry(String use, X509Certificate certificate) {
            Instant expiry = certificate.getNotAfter().toInstant();
            metrics.certificateExpiry.with(context.name(), use).set(expiry.getEpochSecond());
            if (expiresSoon(certificate)) {
                log.warn("a certificate " + (expiry.isBefore(Instant.now()) ? "has expired" : "expires soon")
                                + "; replace the certificate file")
                        .with("for", context.name())
                        .with("use", use)
                        .with("subject", certificate.getSubjectX500Principal())
                        .with("expires", expiry)
                        .write();
            }
        }
    }
}
