package dev.pharos.server.config;

import dev.pharos.server.observation.log.LogOptions.LogRotation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Options of TLS, authentication and the audit log. */
public record SecurityOptions(
        TlsFiles client, TlsFiles peer, TlsPolicy policy, AuthOptions auth, Optional<AuditOptions> audit) {
    /**
     * The certificate files for connections with clients, or with peers.
     *
     * @param dialCertFile certificate that this member uses when it is the client
     */
    public record TlsFiles(
            Optional<String> certFile,
            Optional<String> keyFile,
            Optional<String> dialCertFile,
            Optional<String> dialKeyFile,
            Optional<String> caFile,
            Optional<String> crlFile,
            TlsClientAuth callers,
            boolean selfSigned) {

        public TlsFiles withCertificate(String certificate, String key) {
            return new TlsFiles(
                    Optional.of(certificate),
                    Optional.of(key),
                    dialCertFile,
                    dialKeyFile,
                    caFile,
                    crlFile,
                    callers,
                    selfSigned);
        }

        /** Whether there is a certificate to serve TLS with. */
        public boolean isPresent() {
            return selfSigned || (certFile.isPresent() && keyFile.isPresent());
        }
    }

    /** Which clients TLS accepts. */
    public record TlsClientAuth(
            boolean mustHaveCertificate, List<String> commonNames, List<String> hostNames, boolean skipAddressCheck) {
        public TlsClientAuth {
            commonNames = List.copyOf(commonNames);
            hostNames = List.copyOf(hostNames);
        }
    }

    /**
     * The TLS versions and cipher suites for all connections.
     *
     * @param maxVersion empty for the newest
     */
    public record TlsPolicy(
            List<String> cipherSuites, String minVersion, Optional<String> maxVersion, int selfSignedYears) {

        public TlsPolicy {
            cipherSuites = List.copyOf(cipherSuites);
        }
    }

    /** The file of the audit log, and its rotation. */
    public record AuditOptions(Path file, LogRotation rotation) {}

    /** How users authenticate. */
    public record AuthOptions(
            TokenOptions token, int bcryptCost, Duration simpleTokenTtl, boolean rejectsEmptyPasswords) {}

    /**
     * The kind of authentication tokens: {@code simple} or {@code jwt}.
     *
     * @param settings for {@code jwt}: sign-method, pub-key, priv-key and ttl, if set
     */
    public record TokenOptions(String kind, Map<String, String> settings) {
        private static final String INVALID = "auth: invalid auth options";

        public TokenOptions {
            settings = Map.copyOf(settings);
        }

        /**
         * Parses {@code simple} or {@code jwt,key=value,...}.
         *
         * @throws InvalidOptionException if the kind is unknown or a setting is malformed
         */
        static TokenOptions parse(String text) {
            String[] parts = text.split(",", -1);
            String kind = parts[0];
            Map<String, String> settings = new LinkedHashMap<>();
            for (int i = 1; i < parts.length; i++) {
                String[] setting = parts[i].split("=", -1);
                if (setting.length != 2 || settings.put(setting[0], setting[1]) != null) {
                    throw new InvalidOptionException(INVALID);
                }
            }
            // In etcd, an empty string disables tokens, which makes authentication useless.
            if (!Set.of("simple", "jwt", "").contains(kind)) {
                throw new InvalidOptionException(INVALID);
            }
            if (kind.equals("jwt") && settings.getOrDefault("sign-method", "").isEmpty()) {
                throw new InvalidOptionException(INVALID + ": --auth-token=jwt requires a sign-method, such as ES256");
            }
            return new TokenOptions(kind.isEmpty() ? "simple" : kind, settings);
        }
    }
}
