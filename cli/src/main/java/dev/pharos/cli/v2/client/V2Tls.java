package dev.pharos.cli.v2.client;

import dev.pharos.client.channel.TlsOptions;
import dev.pharos.wire.tls.PemFiles;
import dev.pharos.wire.tls.PemFiles.Identity;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Creates TLS sockets from PEM files. A class of its own, so that plain connections don't load TLS. */
final class V2Tls {
    private V2Tls() {}

    /** @throws IllegalArgumentException if the files can't be used */
    static SSLSocketFactory socketFactory(TlsOptions options) {
        try {
            KeyManager[] keys =
                    options.certificate().isPresent() && options.key().isPresent()
                            ? keys(PemFiles.loadIdentity(
                                    options.certificate().get(), options.key().get()))
                            : null;
            TrustManager[] trust = options.caCertificates().isPresent()
                    ? trust(PemFiles.loadCertificates(options.caCertificates().get()))
                    : null;
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trust, null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException | IOException unusable) {
            throw new IllegalArgumentException("TLS can't be set up: " + unusable.getMessage(), unusable);
        }
    }

    /** Whether a handshake failed because no trusted CA has signed the certificate of the server. */
    static boolean isUnknownAuthority(Exception failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertPathValidatorException invalid) {
                return invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR
                        || invalid.getReason() == BasicReason.INVALID_SIGNATURE;
            }
            if (cause instanceof CertPathBuilderException) {
                return true;
            }
        }
        return false;
    }

    private static KeyManager[] keys(Identity identity) throws GeneralSecurityException, IOException {
        char[] password = new char[0];
        KeyStore store = emptyStore();
        store.setKeyEntry("client", identity.key(), password, identity.certificates());
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, password);
        return factory.getKeyManagers();
    }

    private static TrustManager[] trust(X509Certificate[] authorities) throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        for (int i = 0; i < authorities.length; i++) {
            store.setCertificateEntry("authority" + i, authorities[i]);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    /** Of the type JKS, because PKCS #12 spends thousands of hash rounds on a key that never leaves the memory. */
    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }
}
