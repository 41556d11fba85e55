package dev.pharos.server.network.tls;

import dev.pharos.runtime.budget.ConnectionCloser;
import dev.pharos.runtime.process.LogThrottle;
import dev.pharos.server.config.SecurityOptions.TlsClientAuth;
import dev.pharos.server.config.SecurityOptions.TlsFiles;
import dev.pharos.server.config.SecurityOptions.TlsPolicy;
import dev.pharos.server.config.SecuritySetupException;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.internal.tls.PemFiles.Identity;
import dev.pharos.wire.internal.tls.ReloadingFiles;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The TLS setup of a member for its clients, or for its peers. Every handshake uses the files as they are at that
 * moment. Open connections survive a change of the files, unless it revokes their certificate. Thread-safe.
 */
public final class TlsContext implements AutoCloseable {
    private static final int MAX_WAITING_HANDSHAKES = 16_384;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final String name;
    private final TlsFiles files;
    private final TlsProtocols protocols;
    private final ServerLog log;
    private final ReloadingFiles<TlsMaterial> material;
    private final ThreadPoolExecutor handshakeThreads;
    private final Map<Channel, SSLSession> connections = new ConcurrentHashMap<>();
    private final LogThrottle rejectionLog = new LogThrottle();
    private final Runnable onRejected;

    /**
     * Loads the files.
     *
     * @param name the other side, for messages: {@code clients} or {@code peers}
     * @param requiredHosts a certificate that does not cover them is not loaded
     * @throws SecuritySetupException if a file or a cipher suite can't be used
     */
    TlsContext(
            String name,
            TlsFiles files,
            List<String> requiredHosts,
            TlsPolicy policy,
            Runnable onRejected,
            ServerLog log) {
        this.onRejected = onRejected;
        this.name = name;
        this.files = files;
        this.log = log;
        try {
            this.protocols = TlsProtocols.of(policy);
            this.material = new ReloadingFiles<>(
                    TlsMaterial.paths(files),
                    () -> TlsMaterial.load(files).requireHosts(requiredHosts),
                    reason -> log.warn("cannot load the changed TLS files; the previous versions remain in use")
                            .with("for", name)
                            .with("error", reason)
                            .write());
        } catch (IllegalArgumentException unusable) {
            throw new SecuritySetupException("TLS for " + name, unusable);
        }
        // Handshakes get half of the processors at most, but one that waits for DNS must not hold up all others.
        int threads = Math.max(
                files.callers().skipAddressCheck() ? 1 : 2, Runtime.getRuntime().availableProcessors() / 2);
        this.handshakeThreads = new ThreadPoolExecutor(
                threads,
                threads,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_WAITING_HANDSHAKES),
                new DefaultThreadFactory("tls-handshake-" + name, true));
    }

    /**
     * Creates the engine of an incoming connection. It has an {@link SSLContext} of its own, so no session can be
     * resumed: that would skip the checks, and admit certificates that are no longer trusted.
     */
    SSLEngine newServerEngine(SocketAddress remote, List<String> applicationProtocols) {
        SSLEngine engine = newContext(remote instanceof InetSocketAddress tcp ? tcp.getAddress() : null)
                .createSSLEngine();
        engine.setUseClientMode(false);
        engine.setSSLParameters(protocols.parameters());
        engine.setNeedClientAuth(files.caFile().isPresent());
        engine.setHandshakeApplicationProtocolSelector((same, offered) -> applicationProtocols.stream()
                .filter(offered::contains)
                .findFirst()
                .orElse(""));
        return engine;
    }

    /** Creates the first handler of an outgoing connection. */
    public ChannelHandler newClientHandler(Channel channel, String host, int port) {
        SSLEngine engine = clientContext().createSSLEngine(host, port);
        engine.setUseClientMode(true);
        engine.setSSLParameters(clientParameters());
        SslHandler handler = new SslHandler(engine, handshakeExecutor(channel));
        track(channel, handler);
        return handler;
    }

    /** Returns a context for outgoing connections, which must be used with {@link #clientParameters}. */
    public SSLContext clientContext() {
        return newContext(null);
    }

    public SSLParameters clientParameters() {
        SSLParameters parameters = protocols.parameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        return parameters;
    }

    private SSLContext newContext(@Nullable InetAddress caller) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    new KeyManager[] {new CertificateSelector(material)},
                    new TrustManager[] {new CertificateVerifier(files, material, caller)},
                    RANDOM);
            return context;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("this JVM does not support TLS", impossible);
        }
    }

    /** Skips the work for a connection that was closed while it waited. */
    Executor handshakeExecutor(Channel channel) {
        return step -> handshakeThreads.execute(() -> {
            if (channel.isOpen()) {
                step.run();
            }
        });
    }

    /** Remembers a connection, so that it can be closed when its certificate is revoked. */
    void track(Channel channel, SslHandler handler) {
        handler.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess() && files.crlFile().isPresent()) {
                connections.put(channel, handler.engine().getSession());
                channel.closeFuture().addListener(closed -> connections.remove(channel));
                closeIfRevoked(channel, handler.engine().getSession());
            }
        });
    }

    void closeRevokedConnections() {
        connections.forEach(this::closeIfRevoked);
    }

    private void closeIfRevoked(Channel channel, SSLSession session) {
        if (material.latest().isRevoked(CertificateNames.peerChain(session))) {
            reportRejection(channel, "the certificate of \"" + CertificateNames.commonName(session) + "\" was revoked");
            // Bypasses the handlers, which would wait for the end of watches.
            ConnectionCloser.abort(channel);
        }
    }

    void reportRejection(Channel channel, String reason) {
        onRejected.run();
        long count = rejectionLog.eventsToLog();
        if (count > 0) {
            log.warn("rejected connection on " + (name.equals("peers") ? "peer" : "client") + " endpoint")
                    .with("remote-addr", String.valueOf(channel.remoteAddress()))
                    .with("error", reason)
                    .with("connections", count)
                    .write();
        }
    }

    TlsMaterial refresh() {
        return material.refresh();
    }

    String name() {
        return name;
    }

    /** Whether the files have changed to something that can't be used. */
    boolean hasReloadFailed() {
        return !material.failure().isEmpty();
    }

    @Override
    public void close() {
        handshakeThreads.shutdownNow();
    }

    /** The TLS versions and cipher suites of a member, by their names in the JDK. */
    private record TlsProtocols(List<String> versions, List<String> cipherSuites) {
        /** As in etcd, these can't be configured. */
        private static final List<String> TLS_13_SUITES =
                List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

        /** Those with forward secrecy and authenticated encryption. */
        private static final List<String> DEFAULT_TLS_12_SUITES = List.of(
                "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
                "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
                "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
                "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
                "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
                "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

        /** @throws IllegalArgumentException if the JDK doesn't offer one of the suites */
        static TlsProtocols of(TlsPolicy policy) {
            List<String> versions = new ArrayList<>();
            if (!policy.maxVersion().orElse("").equals("TLS1.2")) {
                versions.add("TLSv1.3");
            }
            if (!policy.minVersion().equals("TLS1.3")) {
                versions.add("TLSv1.2");
            }
            Stream<String> chosen = policy.cipherSuites().isEmpty()
                    ? DEFAULT_TLS_12_SUITES.stream()
                    : policy.cipherSuites().stream().map(TlsProtocols::jdkName);
            return new TlsProtocols(
                    List.copyOf(versions),
                    Stream.concat(TLS_13_SUITES.stream(), chosen).distinct().toList());
        }

        /** Go has a second, shorter name for the suites with ChaCha20. */
        private static String jdkName(String goName) {
            String name = goName.endsWith("_POLY1305") ? goName + "_SHA256" : goName;
            if (!List.of(((SSLSocketFactory) SSLSocketFactory.getDefault()).getSupportedCipherSuites())
                    .contains(name)) {
                throw new IllegalArgumentException(
                        "unexpected TLS cipher suite \"" + goName + "\" in --cipher-suites; the recommended suites are "
                                + String.join(",", DEFAULT_TLS_12_SUITES));
            }
            return name;
        }

        SSLParameters parameters() {
            SSLParameters parameters =
                    new SSLParameters(cipherSuites.toArray(String[]::new), versions.toArray(String[]::new));
            parameters.setUseCipherSuitesOrder(true);
            return parameters;
        }
    }

    /**
     * Gives each handshake the certificate and the key that are in the files at that moment. May block. Thread-safe.
     */
    private static final class CertificateSelector extends X509ExtendedKeyManager {
        private static final String ALIAS = "member";

        private final ReloadingFiles<TlsMaterial> material;

        /** The JDK asks for an alias, its key and its chain on one thread; a reload must not come between them. */
        private static final ThreadLocal<Identity> SELECTED = new ThreadLocal<>();

        CertificateSelector(ReloadingFiles<TlsMaterial> material) {
            this.material = material;
        }

        @Override
        public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
            return select(material.refresh().serving(), List.of(keyType));
        }

        @Override
        public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
            return select(material.refresh().dialing(), List.of(keyTypes));
        }

        private static @Nullable String select(Optional<Identity> identity, List<String> keyTypes) {
            if (identity.isEmpty() || !keyTypes.contains(identity.get().key().getAlgorithm())) {
                return null;
            }
            SELECTED.set(identity.get());
            return ALIAS;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return Objects.requireNonNull(SELECTED.get()).certificates();
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return Objects.requireNonNull(SELECTED.get()).key();
        }

        @Override
        public String[] getClientAliases(String keyType, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public String[] getServerAliases(String keyType, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return null;
        }

        @Override
        public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            return null;
        }
    }

    /**
     * Verifies the certificate of the other side against the current files: its CA, its validity, the revocation lists
     * and the allowed names. May block. Thread-safe.
     */
    private static final class CertificateVerifier extends X509ExtendedTrustManager {
        private final TlsFiles options;
        private final ReloadingFiles<TlsMaterial> material;
        private final @Nullable InetAddress caller;

        /** @param caller the address that connects; null for outgoing connections and Unix sockets */
        CertificateVerifier(TlsFiles options, ReloadingFiles<TlsMaterial> material, @Nullable InetAddress caller) {
            this.options = options;
            this.material = material;
            this.caller = caller;
        }

        /** The JDK's part of the verification. */
        private interface ChainCheck {
            void run(X509ExtendedTrustManager trust) throws CertificateException;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            verify(chain, trust -> {
                trust.checkClientTrusted(chain, type, engine);
                if (caller != null
                        && !options.callers().skipAddressCheck()
                        && !CertificateNames.allowsAddress(chain[0], caller)) {
                    throw new CertificateException("none of its SANs matches the address " + caller.getHostAddress()
                            + "; unless a DNS update is pending, add the address to the certificate or set"
                            + " --peer-skip-client-san-verification");
                }
            });
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            throw withoutEngine();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw withoutEngine();
        }

        /** Members with generated certificates have no common CA, so they encrypt without verifying each other. */
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            if (!options.selfSigned()) {
                verify(chain, trust -> trust.checkServerTrusted(chain, type, engine));
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            throw withoutEngine();
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw withoutEngine();
        }

        private static CertificateException withoutEngine() {
            return new CertificateException("certificate verification requires an SSLEngine");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return material.latest().authorities().toArray(X509Certificate[]::new);
        }

        private void verify(X509Certificate[] chain, ChainCheck check) throws CertificateException {
            TlsMaterial current = material.refresh();
            X509Certificate leaf = chain[0];
            try {
                // The JDK skips this for a certificate that is in the CA file itself.
                leaf.checkValidity();
                check.run(current.trust().get());
                if (current.isRevoked(List.of(chain))) {
                    throw new CertificateException(
                            "serial number " + leaf.getSerialNumber().toString(16) + " is revoked");
                }
                checkAllowedNames(leaf, options.callers());
            } catch (CertificateException rejected) {
                throw new CertificateException(
                        "certificate \"" + leaf.getSubjectX500Principal() + "\" from \"" + leaf.getIssuerX500Principal()
                                + "\": " + explain(rejected),
                        rejected);
            }
        }

        private String explain(CertificateException rejected) {
            if (rejected instanceof CertificateExpiredException) {
                return "expired (" + rejected.getMessage() + ")";
            }
            if (rejected instanceof CertificateNotYetValidException) {
                return "not yet valid (" + rejected.getMessage() + ")";
            }
            return rejected.getCause() instanceof CertPathBuilderException
                    ? "not signed by a CA in " + options.caFile().orElse("the JVM's trust store")
                    : String.valueOf(rejected.getMessage());
        }

        private static void checkAllowedNames(X509Certificate leaf, TlsClientAuth allowed) throws CertificateException {
            if (!allowed.commonNames().isEmpty()
                    && !allowed.commonNames().contains(CertificateNames.commonName(leaf))) {
                throw new CertificateException(
                        "its common name is not among the allowed names " + allowed.commonNames());
            }
            for (String host : allowed.hostNames()) {
                if (CertificateNames.covers(leaf, host)) {
                    return;
                }
            }
            if (!allowed.hostNames().isEmpty()) {
                throw new CertificateException(
                        "none of its SANs is among the allowed host names " + allowed.hostNames());
            }
        }
    }
}
