package dev.pharos.client;

import dev.pharos.wire.internal.tls.ClientTls;
import java.nio.file.Path;
import java.util.Optional;

/**
 * TLS settings. The files may change while the client runs; new connections then use the new content.
 *
 * @param caCertificates CA certificates that the client trusts; by default those that the JVM trusts
 * @param certificate the client certificate; requires {@code key}
 * @param verification whether the server's certificate is verified
 * @param serverName the host name that the server's certificate must contain; by default the endpoint's host
 */
public record TlsOptions(
        Optional<Path> caCertificates,
        Optional<Path> certificate,
        Optional<Path> key,
        Verification verification,
        Optional<String> serverName) {
    /** How the server's certificate is verified. */
    public enum Verification {
        CHECKED,
        /** Insecure: anyone can impersonate the server. */
        SKIPPED
    }

    private static final TlsOptions DEFAULT = new TlsOptions(
            Optional.empty(), Optional.empty(), Optional.empty(), Verification.CHECKED, Optional.empty());

    /** Returns options that verify servers against the JVM's CA certificates and send no client certificate. */
    public static TlsOptions defaults() {
        return DEFAULT;
    }

    public TlsOptions {
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException("a client certificate and its key must be specified together");
        }
    }

    /** Returns a copy of these options that trusts the CAs in the given PEM file instead of the CAs of the JVM. */
    public TlsOptions withCaCertificates(Path file) {
        return new TlsOptions(Optional.of(file), certificate, key, verification, serverName);
    }

    /** Returns a copy of these options that presents the given client certificate. */
    public TlsOptions withCertificate(Path certificateFile, Path keyFile) {
        return new TlsOptions(
                caCertificates, Optional.of(certificateFile), Optional.of(keyFile), verification, serverName);
    }

    /**
     * Checks that the TLS files can be used. Building a client performs the same check.
     *
     * @throws IllegalArgumentException if a file cannot be used
     */
    public void validate() {
        toClientTls().loadForGrpc();
    }

    /** Returns these options in the form that all Pharos components share. */
    ClientTls toClientTls() {
        return new ClientTls(caCertificates, certificate, key, verification == Verification.CHECKED, serverName);
    }
}
