package dev.pharos.agent.etcd;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.wire.internal.tls.PemFiles;
import dev.pharos.wire.internal.tls.ReloadingFiles;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/** TLS between local clients and the endpoint. New connections use the current contents of the files. */
public final class ProxyTls {
    private static final System.Logger LOG = System.getLogger(ProxyTls.class.getName());
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** etcd does not let users configure these suites, so a list of cipher suites doesn't turn them off. */
    private static final List<String> TLS_13_SUITES =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    /**
     * The TLS files and settings.
     *
     * @param clientAuthorities if given, clients need a certificate from one of them
     * @param protocols such as {@code TLSv1.3}
     * @param cipherSuites for TLS 1.2; empty for those of the JVM
     */
    public record Options(
            Path certificate,
            Path key,
            Optional<Path> clientAuthorities,
            Optional<Path> revocationList,
            List<String> protocols,
            List<String> cipherSuites) {}

    private record Material(SslContext context, List<CRL> revocations) {}

    private final ReloadingFiles<Material> material;
    private long reportedNanos = System.nanoTime() - REPORT_NANOS;

    /**
     * Loads the files.
     *
     * @throws IllegalArgumentException if they or the options can't be used
     */
    public ProxyTls(Options options) {
        List<Path> files = Stream.concat(
                        Stream.of(options.certificate(), options.key()),
                        Stream.concat(options.clientAuthorities().stream(), options.revocationList().stream()))
                .toList();
        this.material = new ReloadingFiles<>(
                files,
                () -> load(options),
                reason -> LOG.log(
                        Level.WARNING, "cannot reload the TLS files, so the previous ones remain in use: {0}", reason));
    }

    private static Material load(Options options) {
        PemFiles.Identity identity = PemFiles.loadIdentity(options.certificate(), options.key());
        // Clients that offer both protocols want a page; gRPC offers only h2.
        ApplicationProtocolConfig alpn = new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                "http/1.1",
                "h2");
        SslContextBuilder builder = SslContextBuilder.forServer(identity.key(), identity.certificates())
                .sslProvider(SslProvider.JDK)
                .protocols(options.protocols())
                .applicationProtocolConfig(alpn);
        options.clientAuthorities()
                .ifPresent(file ->
                        builder.trustManager(PemFiles.loadCertificates(file)).clientAuth(ClientAuth.REQUIRE));
        try {
            if (!options.cipherSuites().isEmpty()) {
                builder.ciphers(checkSuites(options.cipherSuites()));
            }
            return new Material(
                    builder.build(),
                    options.revocationList().map(PemFiles::loadRevocationLists).orElse(List.of()));
        } catch (SSLException | GeneralSecurityException unusable) {
            throw new IllegalArgumentException("cannot set up TLS: " + unusable.getMessage(), unusable);
        }
    }

    private static List<String> checkSuites(List<String> suites) throws GeneralSecurityException {
        List<String> supported =
                List.of(SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites());
        // Go has a second name for the suites with ChaCha20.
        List<String> named = suites.stream()
                .map(suite -> suite.replaceFirst("_POLY1305$", "_POLY1305_SHA256"))
                .toList();
        named.stream().filter(suite -> !supported.contains(suite)).findFirst().ifPresent(unknown -> {
            throw new IllegalArgumentException("this Java runtime does not support the cipher suite " + unknown);
        });
        return Stream.concat(named.stream(), TLS_13_SUITES.stream()).distinct().toList();
    }

    /** Puts TLS in front of the other handlers of a new connection. */
    public void install(Channel connection) {
        Material current = material.refresh();
        SslHandler tls = current.context().newHandler(connection.alloc());
        connection.pipeline().addFirst(tls, new HandshakeCheck(tls, current.revocations()));
    }

    /** Lets data pass only after a handshake with a certificate that isn't revoked. */
    private final class HandshakeCheck extends ChannelInboundHandlerAdapter {
        private final SslHandler tls;
        private final List<CRL> revocations;

        HandshakeCheck(SslHandler tls, List<CRL> revocations) {
            this.tls = tls;
            this.revocations = revocations;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (isRevoked()) {
                ReferenceCountUtil.release(message);
                reject(ctx, "its certificate is revoked");
            } else {
                ctx.pipeline().remove(this);
                ctx.fireChannelRead(message);
            }
        }

        private boolean isRevoked() {
            try {
                Certificate[] chain = tls.engine().getSession().getPeerCertificates();
                return revocations.stream().anyMatch(list -> Stream.of(chain).anyMatch(list::isRevoked));
            } catch (SSLPeerUnverifiedException noCertificate) {
                return false;
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            Throwable reason = cause.getCause() == null ? cause : cause.getCause();
            boolean isPlaintext = reason instanceof NotSslRecordException;
            reject(ctx, isPlaintext ? "it does not use TLS; give the client an https:// URL" : reason.toString());
        }

        private void reject(ChannelHandlerContext ctx, String reason) {
            if (System.nanoTime() - reportedNanos >= REPORT_NANOS) {
                reportedNanos = System.nanoTime();
                LOG.log(
                        Level.WARNING,
                        "rejected the client at {0}: {1}",
                        ctx.channel().remoteAddress(),
                        reason);
            }
            detach(ctx.close());
        }
    }
}
