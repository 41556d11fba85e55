package dev.pharos.server.network.tls;

import dev.pharos.server.config.SecurityOptions.TlsCallers;
import dev.pharos.server.config.SecurityOptions.TlsFiles;
import dev.pharos.wire.internal.tls.ReloadingFiles;
import java.net.InetAddress;
import java.net.Socket;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the certificate of the other side against the current files: its CA, its validity, the revocation lists and
 * the allowed names. May block. Thread-safe.
 */
final class CertificateVerifier extends X509ExtendedTrustManager {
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
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        verify(chain, trust -> {
            trust.checkClientTrusted(chain, type, engine);
            if (caller != null
                    && !options.callers().skipAddressCheck()
                    && !CertificateNames.allowsAddress(chain[0], caller)) {
                throw new CertificateException("none of its SANs matches the address " + caller.getHostAddress()
                        + "; if DNS doesn't learn it soon, add the address, or set"
                        + " --peer-skip-client-san-verification");
            }
        });
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw withoutEngine();
    }

    /** Members with generated certificates have no common CA, so they encrypt without verifying each other. */
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        if (!options.selfSigned()) {
            verify(chain, trust -> trust.checkServerTrusted(chain, type, engine));
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw withoutEngine();
    }

    private static CertificateException withoutEngine() {
        return new CertificateException("only connections with an SSLEngine are verified");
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
                        "serial " + leaf.getSerialNumber().toString(16) + " is revoked");
            }
            checkAllowedNames(leaf, options.callers());
        } catch (CertificateException refused) {
            throw new CertificateException(
                    "certificate \"" + leaf.getSubjectX500Principal() + "\" from \"" + leaf.getIssuerX500Principal()
                            + "\": " + explain(refused),
                    refused);
        }
    }

    private String explain(CertificateException refused) {
        if (refused instanceof CertificateExpiredException) {
            return "it has expired (" + refused.getMessage() + ")";
        }
        if (refused instanceof CertificateNotYetValidException) {
            return "it is not valid yet (" + refused.getMessage() + ")";
        }
        return refused.getCause() instanceof CertPathBuilderException
                ? "it is not signed by a CA in " + options.caFile().orElse("the JVM's trust store")
                : String.valueOf(refused.getMessage());
    }

    private static void checkAllowedNames(X509Certificate leaf, TlsCallers allowed) throws CertificateException {
        if (!allowed.commonNames().isEmpty() && !allowed.commonNames().contains(CertificateNames.commonName(leaf))) {
            throw new CertificateException("its common name is not one of the allowed " + allowed.commonNames());
        }
        for (String host : allowed.hostNames()) {
            if (CertificateNames.covers(leaf, host)) {
                return;
            }
        }
        if (!allowed.hostNames().isEmpty()) {
            throw new CertificateException("none of its SANs is one of the allowed " + allowed.hostNames());
        }
    }
}
