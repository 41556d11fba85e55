package dev.pharos.runtime.process;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.tls.PemFiles.Identity;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;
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
 * A small certificate authority (CA) for local clusters and tests. Its certificates have ECDSA keys on the curve P-256,
 * and are valid for servers and clients.
 */
public record CertificateAuthority(Identity identity) {
    /** Certificates are backdated, for machines whose clocks are behind. */
    private static final Duration CLOCK_SKEW = Duration.ofHours(1);

    private static final String SIGNATURE = "SHA256withECDSA";
    private static final SecureRandom RANDOM = new SecureRandom();

    private enum Kind {
        AUTHORITY,
        LEAF
    }

    public static CertificateAuthority create(String name, Duration validity) {
        return new CertificateAuthority(generate(Kind.AUTHORITY, name, List.of(), validity, null));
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
    public void writeRevocationList(List<Identity> revoked, Path file) {
        Date now = Date.from(Instant.now());
        X509v2CRLBuilder list = new JcaX509v2CRLBuilder(identity.chain().get(0), now);
        revoked.forEach(each -> list.addCRLEntry(each.chain().get(0).getSerialNumber(), now, 0));
        try {
            replace(
                    file,
                    list.build(new JcaContentSignerBuilder(SIGNATURE).build(identity.key()))
                            .getEncoded());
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
            PublicKey issuerKey =
                    issuer == null ? keys.getPublic() : issuer.chain().get(0).getPublicKey();
            builder.addExtension(
                    Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(keys.getPublic()));
            builder.addExtension(Extension.authorityKeyIdentifier, false, ids.createAuthorityKeyIdentifier(issuerKey));
            addUsage(builder, kind, hosts);
            ContentSigner signer =
                    new JcaContentSignerBuilder(SIGNATURE).build(issuer == null ? keys.getPrivate() : issuer.key());
            return new Identity(
                    keys.getPrivate(),
                    List.of(new JcaX509CertificateConverter().getCertificate(builder.build(signer))));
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
            writePem(key, "PRIVATE KEY", identity.key().getEncoded());
            writePem(certificate, "CERTIFICATE", identity.chain().get(0).getEncoded());
        } catch (IOException | GeneralSecurityException failure) {
            throw new IllegalStateException("cannot write " + certificate + " and its key: " + failure, failure);
        }
    }

    private static void writePem(Path file, String type, byte[] content) throws IOException {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        replace(file, ("-----BEGIN " + type + "-----\n" + text + "\n-----END " + type + "-----\n").getBytes(US_ASCII));
    }

    private static void replace(Path file, byte[] content) throws IOException {
        Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        DurableFiles.replace(
                file,
                out -> out.write(content),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
}
