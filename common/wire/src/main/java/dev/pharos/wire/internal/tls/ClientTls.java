package dev.pharos.wire.internal.tls;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;

/**
 * The TLS settings of a client: its PEM files, and how it verifies the server.
 *
 * @param authorities the CAs to trust; by default the CAs of the JVM
 * @param certificate presented to the server; requires {@code key}
 * @param serverName the host name that the server's certificate must contain; by default the host that is dialled
 */
public record ClientTls(
        Optional<Path> authorities,
        Optional<Path> certificate,
        Optional<Path> key,
        boolean verifiesServer,
        Optional<String> serverName) {
    public ClientTls {
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException("a client certificate and its key must be specified together");
        }
    }

    /** Verifies the server's certificate for the host that is dialled. */
    public ClientTls(Optional<Path> authorities, Optional<Path> certificate, Optional<Path> key) {
        this(authorities, certificate, key, true, Optional.empty());
    }

    public List<Path> files() {
        return Stream.of(authorities, certificate, key)
                .flatMap(Optional::stream)
                .toList();
    }

    /**
     * Loads the files for gRPC.
     *
     * @throws IllegalArgumentException if they can't be used
     */
    public SslContext loadForGrpc() {
        return load(GrpcSslContexts.forClient());
    }

    /**
     * Loads the files for the sockets of the JDK.
     *
     * @throws IllegalArgumentException if they can't be used
     */
    public SSLSocketFactory loadForSockets() {
        return ((JdkSslContext) load(SslContextBuilder.forClient().sslProvider(SslProvider.JDK)))
                .context()
                .getSocketFactory();
    }

    private SslContext load(SslContextBuilder builder) {
        certificate
                .flatMap(file -> key.map(keyFile -> PemFiles.loadIdentity(file, keyFile)))
                .ifPresent(own -> builder.keyManager(own.key(), own.certificates()));
        authorities.map(PemFiles::loadCertificates).ifPresent(builder::trustManager);
        if (!verifiesServer) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE).endpointIdentificationAlgorithm(null);
        }
        try {
            // PKCS #12 would spend thousands of hash rounds on a key that never leaves the memory.
            return builder.keyStoreType("JKS").build();
        } catch (SSLException unusable) {
            throw new IllegalArgumentException("cannot initialize TLS: " + unusable.getMessage(), unusable);
        }
    }
}
