package dev.pharos.server.config;

import static dev.pharos.server.config.Flag.flag;
import static dev.pharos.server.config.FlagType.BOOL;
import static dev.pharos.server.config.FlagType.LIST;
import static dev.pharos.server.config.FlagType.TEXT;
import static dev.pharos.server.config.FlagType.UINT;

import java.util.List;

/** The flags of TLS and authentication. */
final class SecurityFlags {
    private static final String CLIENT_KEY = "client-transport-security.";
    private static final String PEER_KEY = "peer-transport-security.";

    private SecurityFlags() {}

    static List<Flag> client() {
        return List.of(
                flag("cert-file", TEXT, "", "Server certificate file.").withFileKey(CLIENT_KEY + "cert-file"),
                flag("key-file", TEXT, "", "Private key file for --cert-file.").withFileKey(CLIENT_KEY + "key-file"),
                flag("client-cert-file", TEXT, "", "Client certificate file for the JSON gateway.")
                        .withNoEffect("the JSON gateway calls the services inside the process")
                        .withFileKey(CLIENT_KEY + "client-cert-file"),
                flag("client-key-file", TEXT, "", "Private key file for --client-cert-file.")
                        .withNoEffect("the JSON gateway calls the services inside the process")
                        .withFileKey(CLIENT_KEY + "client-key-file"),
                flag("client-cert-auth", BOOL, "false", "Require clients to present a certificate.")
                        .withFileKey(CLIENT_KEY + "client-cert-auth"),
                flag("client-crl-file", TEXT, "", "Revocation list (CRL) file for client certificates.")
                        .withFileKey(CLIENT_KEY + "crl-file"),
                flag("client-cert-allowed-hostname", LIST, "", "Host names allowed in client certificates.")
                        .withFileKey(CLIENT_KEY + "allowed-hostname"),
                flag("trusted-ca-file", TEXT, "", "CA file for verifying client certificates.")
                        .withFileKey(CLIENT_KEY + "trusted-ca-file"),
                flag("auto-tls", BOOL, "false", "Generate a certificate.").withFileKey(CLIENT_KEY + "auto-tls"));
    }

    static List<Flag> peer() {
        return List.of(
                flag("peer-cert-file", TEXT, "", "Certificate file for connections between members.")
                        .withFileKey(PEER_KEY + "cert-file"),
                flag("peer-key-file", TEXT, "", "Private key file for --peer-cert-file.")
                        .withFileKey(PEER_KEY + "key-file"),
                flag("peer-client-cert-file", TEXT, "", "Separate certificate file for outgoing connections.")
                        .withFileKey(PEER_KEY + "client-cert-file"),
                flag("peer-client-key-file", TEXT, "", "Private key file for --peer-client-cert-file.")
                        .withFileKey(PEER_KEY + "client-key-file"),
                flag("peer-client-cert-auth", BOOL, "false", "Require peers to present a certificate.")
                        .withFileKey(PEER_KEY + "client-cert-auth"),
                flag("peer-trusted-ca-file", TEXT, "", "CA file for verifying peer certificates.")
                        .withFileKey(PEER_KEY + "trusted-ca-file"),
                flag("peer-auto-tls", BOOL, "false", "Generate a certificate.").withFileKey(PEER_KEY + "auto-tls"),
                flag("peer-cert-allowed-cn", LIST, "", "Common names allowed in peer certificates.")
                        .withFileKey(PEER_KEY + "allowed-cn"),
                flag("peer-cert-allowed-hostname", LIST, "", "Host names allowed in peer certificates.")
                        .withFileKey(PEER_KEY + "allowed-hostname"),
                flag("peer-crl-file", TEXT, "", "Revocation list (CRL) file for peer certificates.")
                        .withFileKey(PEER_KEY + "crl-file"),
                flag(
                                "peer-skip-client-san-verification",
                                BOOL,
                                "false",
                                "Do not check that the address of a connecting peer matches its certificate.")
                        .withFileKey(PEER_KEY + "skip-client-san-verification"));
    }

    static List<Flag> common() {
        return List.of(
                flag("self-signed-cert-validity", UINT, "1", "Validity of generated certificates, in years."),
                flag("cipher-suites", LIST, "", "Comma-separated list of the cipher suites allowed for TLS 1.2."),
                flag("tls-min-version", TEXT, "TLS1.2", "Minimum TLS version: TLS1.2 or TLS1.3."),
                flag("tls-max-version", TEXT, "", "Maximum TLS version: TLS1.2 or TLS1.3."),
                flag("auth-token", TEXT, "simple", "Token type: simple, or jwt,sign-method=ES256,priv-key=FILE,..."),
                flag("bcrypt-cost", UINT, "10", "Cost factor of bcrypt for hashing passwords, from 4 to 31."),
                flag("auth-token-ttl", UINT, "300", "Seconds until an unused simple token expires."),
                flag("reject-empty-passwords", BOOL, "false", "Reject empty passwords, for new users and at login."),
                flag("audit-log", TEXT, "", "File that records which user made which call."),
                flag("audit-log-max-size", UINT, "100", "Rotate the audit log at this size in MB; 0 never rotates."),
                flag("audit-log-max-backups", UINT, "10", "Number of rotated audit logs to keep; 0 keeps all."));
    }
}
