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
                flag("cert-file", TEXT, "", "Certificate of the server.").withFileKey(CLIENT_KEY + "cert-file"),
                flag("key-file", TEXT, "", "Key of the certificate.").withFileKey(CLIENT_KEY + "key-file"),
                flag("client-cert-file", TEXT, "", "Certificate for calls to itself.")
                        .withNoEffect("the JSON gateway calls the services inside the process")
                        .withFileKey(CLIENT_KEY + "client-cert-file"),
                flag("client-key-file", TEXT, "", "Key of that certificate.")
                        .withNoEffect("the JSON gateway calls the services inside the process")
                        .withFileKey(CLIENT_KEY + "client-key-file"),
                flag("client-cert-auth", BOOL, "false", "Require certificates from clients.")
                        .withFileKey(CLIENT_KEY + "client-cert-auth"),
                flag("client-crl-file", TEXT, "", "Revoked certificates of clients.")
                        .withFileKey(""),
                flag("client-cert-allowed-hostname", LIST, "", "Names that a client's certificate may have.")
                        .withFileKey(CLIENT_KEY + "allowed-hostname"),
                flag("trusted-ca-file", TEXT, "", "Certificate authority of the clients.")
                        .withFileKey(CLIENT_KEY + "trusted-ca-file"),
                flag("auto-tls", BOOL, "false", "Generate a certificate.").withFileKey(CLIENT_KEY + "auto-tls"));
    }

    static List<Flag> peer() {
        return List.of(
                flag("peer-cert-file", TEXT, "", "Certificate for connections between members.")
                        .withFileKey(PEER_KEY + "cert-file"),
                flag("peer-key-file", TEXT, "", "Key of the certificate.").withFileKey(PEER_KEY + "key-file"),
                flag("peer-client-cert-file", TEXT, "", "Certificate for calls to other members.")
                        .withFileKey(PEER_KEY + "client-cert-file"),
                flag("peer-client-key-file", TEXT, "", "Key of that certificate.")
                        .withFileKey(PEER_KEY + "client-key-file"),
                flag("peer-client-cert-auth", BOOL, "false", "Require certificates from members.")
                        .withFileKey(PEER_KEY + "client-cert-auth"),
                flag("peer-trusted-ca-file", TEXT, "", "Certificate authority of the members.")
                        .withFileKey(PEER_KEY + "trusted-ca-file"),
                flag("peer-auto-tls", BOOL, "false", "Generate a certificate.").withFileKey(PEER_KEY + "auto-tls"),
                flag("peer-cert-allowed-cn", LIST, "", "Common names that members may have.")
                        .withFileKey(PEER_KEY + "allowed-cn"),
                flag("peer-cert-allowed-hostname", LIST, "", "Names that a member's certificate may have.")
                        .withFileKey(PEER_KEY + "allowed-hostname"),
                flag("peer-crl-file", TEXT, "", "Revoked certificates of members.")
                        .withFileKey(""),
                flag(
                                "peer-skip-client-san-verification",
                                BOOL,
                                "false",
                                "Don't compare addresses with the certificate.")
                        .withFileKey(PEER_KEY + "skip-client-san-verification"));
    }

    static List<Flag> common() {
        return List.of(
                flag("self-signed-cert-validity", UINT, "1", "Years that a generated certificate is valid."),
                flag("cipher-suites", LIST, "", "Cipher suites of TLS 1.2 to offer."),
                flag("tls-min-version", TEXT, "TLS1.2", "Lowest TLS version: TLS1.2 or TLS1.3."),
                flag("tls-max-version", TEXT, "", "Highest TLS version: TLS1.2 or TLS1.3."),
                flag("auth-token", TEXT, "simple", "simple, or jwt with its options."),
                flag("bcrypt-cost", UINT, "10", "Cost of hashing a password, 4 to 31."),
                flag("auth-token-ttl", UINT, "300", "Seconds until an unused simple token expires."),
                flag("audit-log", TEXT, "", "File that records who made which call."),
                flag("audit-log-max-size", UINT, "100", "Megabytes at which it is rotated; 0 for never."),
                flag("audit-log-max-backups", UINT, "10", "Rotated audit logs to keep; 0 for all."));
    }
}
