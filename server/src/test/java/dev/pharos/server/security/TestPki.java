package dev.pharos.server.security;

import dev.pharos.runtime.process.CertificateAuthority;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.wire.internal.tls.PemFiles.Identity;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** A CA with its files in a folder: its own certificate, a revocation list, and the certificate of a member. */
final class TestPki {
    static final Duration YEAR = Duration.ofDays(365);

    private final Path folder;
    private final CertificateAuthority authority;

    TestPki(Path folder) {
        this.folder = folder;
        this.authority = CertificateAuthority.create("CA " + folder.getFileName(), YEAR);
        write("ca", authority.identity());
        write("member", issue("member", "127.0.0.1", "localhost"));
        revoke();
    }

    CertificateAuthority authority() {
        return authority;
    }

    Identity issue(String commonName, String... hosts) {
        return authority.issue(commonName, List.of(hosts), YEAR);
    }

    Path file(String name) {
        return folder.resolve(name);
    }

    /** Writes {@code NAME.pem} and {@code NAME.key}. */
    void write(String name, Identity identity) {
        CertificateAuthority.write(identity, file(name + ".pem"), file(name + ".key"));
    }

    /** Replaces the revocation list. */
    void revoke(Identity... revoked) {
        authority.writeRevocationList(
                Stream.of(revoked).map(each -> each.chain().get(0)).toList(), file("crl"));
    }

    void replace(String name, byte[] content) throws IOException {
        Files.move(Files.write(file("new"), content), file(name), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns the flags for mutual TLS on all ports, and then the given ones. */
    String[] flags(String... more) {
        List<String> flags =
                new ArrayList<>(List.of("--client-crl-file=" + file("crl"), "--peer-crl-file=" + file("crl")));
        for (String prefix : List.of("--", "--peer-")) {
            flags.add(prefix + "cert-file=" + file("member.pem"));
            flags.add(prefix + "key-file=" + file("member.key"));
            flags.add(prefix + "trusted-ca-file=" + file("ca.pem"));
            flags.add(prefix + "client-cert-auth");
        }
        flags.addAll(List.of(more));
        return flags.toArray(String[]::new);
    }

    /** Returns a client's context that trusts what {@code ca.pem} contains now. */
    JdkSslContext client(@Nullable Identity identity) {
        SslContextBuilder builder =
                GrpcSslContexts.forClient().trustManager(file("ca.pem").toFile());
        if (identity != null) {
            builder.keyManager(identity.key(), identity.certificates());
        }
        try {
            return (JdkSslContext) builder.build();
        } catch (SSLException failure) {
            throw new AssertionError(failure);
        }
    }

    Connection connect(String endpoint, @Nullable Identity identity) {
        return Connection.to(endpoint, client(identity));
    }
}
