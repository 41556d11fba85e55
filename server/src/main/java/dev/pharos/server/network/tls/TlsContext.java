package dev.pharos.server.network.tls;

import dev.pharos.server.config.SecurityOptions.TlsFiles;
import dev.pharos.server.config.SecurityOptions.TlsPolicy;
import dev.pharos.server.config.SecuritySetupException;
import dev.pharos.server.observation.log.LogThrottle;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.internal.tls.ReloadingFiles;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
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
     * @throws SecuritySetupException if a file or a cipher suite can't be used
     */
    TlsContext(String name, TlsFiles files, TlsPolicy policy, Runnable onRejected, ServerLog log) {
        this.onRejected = onRejected;
        this.name = name;
        this.files = files;
        this.log = log;
        try {
            this.protocols = TlsProtocols.of(policy);
            this.material = new ReloadingFiles<>(
                    TlsMaterial.paths(files),
                    () -> TlsMaterial.load(files),
                    reason -> log.warn("changed TLS files can't be used; the previous content stays in use")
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

    /** Returns a context without certificates of its own, which trusts the CAs of the JVM. */
    public static TlsContext withoutFiles() {
        return new TlsContext("peers", TlsFiles.NONE, TlsPolicy.DEFAULT, () -> {}, ServerLog.silent());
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
            throw new IllegalStateException("this JVM has no TLS", impossible);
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
            channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise()));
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
}
