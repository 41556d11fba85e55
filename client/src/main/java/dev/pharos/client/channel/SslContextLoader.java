package dev.pharos.client.channel;

import dev.pharos.wire.tls.PemFiles;
import dev.pharos.wire.tls.PemFiles.Identity;
import dev.pharos.wire.tls.ReloadingFiles;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Loads an {@link SslContext} from PEM files, and loads it again when they change. If the new files can't be used, for
 * example because only one of them has been written yet, it keeps the previous content and logs a warning.
 *
 * <p>Each new connection checks the files' timestamps on the network thread. This takes microseconds on a local disk;
 * don't put the files on a network file system. Thread-safe.
 */
final class SslContextLoader {
    private static final String RELOAD_FAILED = "changed TLS files can't be used; the previous content stays in use: ";

    private final ReloadingFiles<SslContext> context;

    /** @throws IllegalArgumentException if the files can't be used */
    SslContextLoader(TlsOptions options) {
        List<Path> files = Stream.of(options.caCertificates(), options.certificate(), options.key())
                .flatMap(Optional::stream)
                .toList();
        this.context = new ReloadingFiles<>(
                files,
                () -> load(options),
                reason ->
                        System.getLogger(SslContextLoader.class.getName()).log(Level.WARNING, RELOAD_FAILED + reason));
    }

    /** Returns a context that uses the newest files for each connection. */
    SslContext reloadingContext() {
        return new ReloadingSslContext(this);
    }

    SslContext current() {
        return context.refresh();
    }

    /** Describes why the changed files couldn't be loaded; empty if there is no problem. */
    String reloadFailure() {
        String reason = context.failure();
        return reason.isEmpty() ? "" : RELOAD_FAILED + reason;
    }

    /** @throws IllegalArgumentException if the files can't be used */
    static SslContext load(TlsOptions options) {
        Optional<Identity> identity =
                options.certificate().flatMap(file -> options.key().map(key -> PemFiles.loadIdentity(file, key)));
        Optional<X509Certificate[]> trusted = options.caCertificates().map(PemFiles::loadCertificates);
        try {
            SslContextBuilder builder = GrpcSslContexts.forClient();
            if (options.verification() == TlsOptions.Verification.SKIPPED) {
                builder.trustManager(InsecureTrustManagerFactory.INSTANCE).endpointIdentificationAlgorithm(null);
            } else {
                trusted.ifPresent(builder::trustManager);
            }
            identity.ifPresent(own -> builder.keyManager(own.key(), own.certificates()));
            return builder.build();
        } catch (SSLException unusable) {
            throw new IllegalArgumentException("TLS can't be set up: " + unusable.getMessage(), unusable);
        }
    }
}
