package dev.pharos.runtime.process;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import dev.pharos.wire.internal.tls.PemFiles;
import dev.pharos.wire.internal.tls.PemFiles.Identity;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.jspecify.annotations.Nullable;

/**
 * A small certificate authority (CA) that works offline. The certificates that it issues have ECDSA keys on the curve
 * P-256, and are valid for servers and clients.
 */
public record CertificateAuthority(Identity identity) {
    /** Certificates are backdated, for machines whose clocks are behind. */
    private static final Duration CLOCK_SKEW = Duration.ofHours(1);

    /** The index of this key usage (RFC 5280, 4.2.1.3). */
    private static final int KEY_CERT_SIGN = 5;

    private static final SecureRandom RANDOM = new SecureRandom();

    private enum Kind {
        AUTHORITY,
        LEAF
    }

    public static CertificateAuthority create(String name, Duration validity) {
        return new CertificateAuthority(generate(Kind.AUTHORITY, name, List.of(), validity, null));
    }

    /**
     * Reads an authority, which may be an intermediate one of another organization.
     *
     * @throws IllegalArgumentException if the files are unusable, or the certificate cannot sign others now
     */
    public static CertificateAuthority load(Path certificate, Path key) {
        Identity identity = PemFiles.loadIdentity(certificate, key);
        X509Certificate own = identity.chain().get(0);
        if (own.getBasicConstraints() < 0 || (own.getKeyUsage() != null && !own.getKeyUsage()[KEY_CERT_SIGN])) {
            throw new IllegalArgumentException(
                    certificate + " is not the certificate of a CA, so it cannot sign others");
        }
        if (own.getNotAfter().toInstant().isBefore(Instant.now())) {
            throw new IllegalArgumentException("the CA in " + certificate + " expired at "
                    + own.getNotAfter().toInstant());
        }
        return new CertificateAuthority(identity);
    }

    private static ContentSigner signerFor(PrivateKey key) throws OperatorCreationException {
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> "Ed25519";
        };
        return new JcaContentSignerBuilder(algorithm).build(key);
    }

    /**
     * Issues a certificate.
     *
     * @param commonName the user that it authenticates; may be empty
     * @param hosts the host names and IP addresses that it may serve
     */
    public Identity issue(String commonName, List<String> hosts, Duration validity) {
        return generate(Kind.LEAF, commonName, hosts, validity, identity);
    }

    /** Writes a revocation list of these certificates in DER, because etcd reads no other format. */
    public void writeRevocationList(List<X509Certificate> revoked, Path file) {
        Date now = Date.from(Instant.now());
        X509v2CRLBuilder list = new JcaX509v2CRLBuilder(identity.chain().get(0), now);
        revoked.forEach(each -> list.addCRLEntry(each.getSerialNumber(), now, 0));
        try {
            replace(file, list.build(signerFor(identity.key())).getEncoded());
        } catch (IOException | OperatorCreationException failure) {
            throw new IllegalStateException("cannot write " + file + ": " + failure, failure);
        }
    }

    /** Creates a certificate that no authority has issued. */
    public static Identity selfSigned(List<String> hosts, Duration validity) {
        return generate(Kind.LEAF, "", hosts, validity, null);
    }

    private static Identity generate(
            Kind kind, String commonName, List<String> hosts, Duration validity, @Nullable Identity issuer) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair keys = generator.generateKeyPair();
            X500Principal subject = new X500Principal(
                    (commonName.isEmpty() ? "" : "CN=" + Rdn.escapeValue(commonName) + ",") + "O=Pharos");
            X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                    issuer == null ? subject : issuer.chain().get(0).getSubjectX500Principal(),
                    new BigInteger(127, RANDOM),
                    Date.from(Instant.now().minus(CLOCK_SKEW)),
                    Date.from(Instant.now().plus(validity)),
                    subject,
                    keys.getPublic());
            JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
            builder.addExtension(
                    Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(keys.getPublic()));
            // Another organization may have computed the identifier of its key differently.
            builder.addExtension(
                    Extension.authorityKeyIdentifier,
                    false,
                    issuer == null
                            ? ids.createAuthorityKeyIdentifier(keys.getPublic())
                            : new AuthorityKeyIdentifier(ids.createAuthorityKeyIdentifier(
                                            issuer.chain().get(0))
                                    .getKeyIdentifierOctets()));
            addUsage(builder, kind, hosts);
            ContentSigner signer = signerFor(issuer == null ? keys.getPrivate() : issuer.key());
            X509Certificate own = new JcaX509CertificateConverter().getCertificate(builder.build(signer));
            Stream<X509Certificate> intermediates = Stream.ofNullable(issuer)
                    .flatMap(each -> each.chain().stream())
                    .filter(each -> !each.getSubjectX500Principal().equals(each.getIssuerX500Principal()));
            return new Identity(
                    keys.getPrivate(),
                    Stream.concat(Stream.of(own), intermediates).toList());
        } catch (GeneralSecurityException | OperatorCreationException | IOException failure) {
            throw new IllegalStateException("cannot create a certificate: " + failure.getMessage(), failure);
        }
    }

    private static void addUsage(X509v3CertificateBuilder builder, Kind kind, List<String> hosts) throws IOException {
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(kind == Kind.AUTHORITY));
        if (kind == Kind.AUTHORITY) {
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            return;
        }
        KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
        if (!hosts.isEmpty()) {
            GeneralName[] names = hosts.stream()
                    .map(host -> new GeneralName(
                            IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
                    .toArray(GeneralName[]::new);
            builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
        }
    }

    /** Writes a certificate and its key as PEM files that only their owner can read. Each is replaced atomically. */
    public static void write(Identity identity, Path certificate, Path key) {
        try {
            StringBuilder chain = new StringBuilder();
            for (X509Certificate each : identity.chain()) {
                chain.append(pem("CERTIFICATE", each.getEncoded()));
            }
            replace(key, pem("PRIVATE KEY", identity.key().getEncoded()).getBytes(US_ASCII));
            replace(certificate, chain.toString().getBytes(US_ASCII));
        } catch (IOException | GeneralSecurityException failure) {
            throw new IllegalStateException("cannot write " + certificate + " and its key: " + failure, failure);
        }
    }

    private static String pem(String type, byte[] content) {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + type + "-----\n" + text + "\n-----END " + type + "-----\n";
    }

    private static void replace(Path file, byte[] content) throws IOException {
        Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
        PlatformFiles.createPrivateDirectories(directory);
        DurableFiles.replace(file, out -> out.write(content), PlatformFiles.privateFile());
    }
}
