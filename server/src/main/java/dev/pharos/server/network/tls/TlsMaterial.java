package dev.pharos.server.network.tls;

import com.google.common.base.Suppliers;
import dev.pharos.server.config.SecurityOptions.TlsFiles;
import dev.pharos.wire.internal.tls.PemFiles;
import dev.pharos.wire.internal.tls.PemFiles.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CRL;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The content of the TLS files for clients, or for peers, at one moment.
 *
 * @param serving presented on incoming connections
 * @param dialing presented on outgoing connections
 * @param authorities the trusted CAs; if there are none, {@code trust} uses those of the JVM
 */
record TlsMaterial(
        Optional<Identity> serving,
        Optional<Identity> dialing,
        List<X509Certificate> authorities,
        Supplier<X509ExtendedTrustManager> trust,
        List<CRL> revocationLists) {

    static List<Path> paths(TlsFiles files) {
        return Stream.of(
                        files.certFile(),
                        files.keyFile(),
                        files.dialCertFile(),
                        files.dialKeyFile(),
                        files.caFile(),
                        files.crlFile())
                .flatMap(Optional::stream)
                .map(Path::of)
                .toList();
    }

    /** @throws IllegalArgumentException if a file can't be used */
    static TlsMaterial load(TlsFiles files) {
        Optional<Identity> serving = identity(files.certFile(), files.keyFile());
        List<X509Certificate> authorities = files.caFile()
                .map(file -> List.of(PemFiles.loadCertificates(Path.of(file))))
                .orElse(List.of());
        return new TlsMaterial(
                serving,
                identity(files.dialCertFile(), files.dialKeyFile()).or(() -> serving),
                authorities,
                // Reading the JVM's CAs would slow down the start of members that never need them.
                Suppliers.memoize(() -> trustManager(authorities)),
                files.crlFile().map(Path::of).map(PemFiles::loadRevocationLists).orElse(List.of()));
    }

    private static Optional<Identity> identity(Optional<String> certificate, Optional<String> key) {
        if (certificate.isEmpty() && key.isEmpty()) {
            return Optional.empty();
        }
        String names = "certificate " + certificate.orElse("(not set)") + " with key " + key.orElse("(not set)");
        if (certificate.isEmpty() || key.isEmpty()) {
            throw new IllegalArgumentException(names + ": both the certificate file and the key file must be set");
        }
        try {
            return Optional.of(PemFiles.loadIdentity(Path.of(certificate.get()), Path.of(key.get())));
        } catch (IllegalArgumentException unusable) {
            throw new IllegalArgumentException(names + ": " + unusable.getMessage(), unusable);
        }
    }

    private static X509ExtendedTrustManager trustManager(List<X509Certificate> authorities) {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate authority : authorities) {
                store.setCertificateEntry("ca-" + store.size(), authority);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(authorities.isEmpty() ? null : store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException impossible) {
            throw new IllegalStateException("this JVM cannot verify certificates", impossible);
        }
    }

    /** @throws IllegalArgumentException if the served certificate does not cover one of these hosts */
    TlsMaterial requireHosts(List<String> hosts) {
        try {
            for (String host : hosts) {
                if (serving.isPresent()
                        && !CertificateNames.covers(serving.get().chain().get(0), host)) {
                    throw new IllegalArgumentException("the certificate is not valid for " + host
                            + "; copy the files that were issued for this member");
                }
            }
            return this;
        } catch (CertificateException malformed) {
            throw new IllegalArgumentException("cannot read the names in the certificate", malformed);
        }
    }

    boolean isRevoked(List<X509Certificate> chain) {
        return revocationLists.stream().anyMatch(list -> chain.stream().anyMatch(list::isRevoked));
    }

    /** The certificate that expires first, for each use: {@code server}, {@code client} and {@code ca}. */
    Map<String, X509Certificate> firstToExpire() {
        Map<String, List<X509Certificate>> uses = Map.of(
                "server",
                serving.map(Identity::chain).orElse(List.of()),
                "client",
                dialing.equals(serving) ? List.of() : dialing.orElseThrow().chain(),
                "ca",
                authorities);
        Map<String, X509Certificate> first = new TreeMap<>();
        uses.forEach((use, certificates) -> certificates.stream()
                .min(Comparator.comparing(X509Certificate::getNotAfter))
                .ifPresent(certificate -> first.put(use, certificate)));
        return first;
    }
}
