package dev.pharos.wire.internal.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads certificates and private keys from PEM files. Supports keys in PKCS #8 and in the older formats
 * {@code RSA PRIVATE KEY} and {@code EC PRIVATE KEY}, which tools of etcd and Kubernetes write. Error messages are
 * those of Go's {@code crypto/tls}.
 */
public final class PemFiles {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----", Pattern.DOTALL);
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String KEY = "PRIVATE KEY";
    private static final byte[] PROBE = {1, 2, 3};

    private PemFiles() {}

    private record PemBlock(String type, String base64) {
        byte[] bytes() {
            try {
                return Base64.getMimeDecoder().decode(base64);
            } catch (IllegalArgumentException broken) {
                // The caller reports the malformed certificate or key.
                return new byte[0];
            }
        }
    }

    /** A private key and its certificate chain, with the owner's certificate first. */
    public record Identity(PrivateKey key, List<X509Certificate> chain) {
        public X509Certificate[] certificates() {
            return chain.toArray(new X509Certificate[0]);
        }
    }

    /**
     * Reads a certificate chain and its key.
     *
     * @throws IllegalArgumentException if a file can't be used, or if the key doesn't match the certificate
     */
    public static Identity loadIdentity(Path certificate, Path key) {
        List<PemBlock> certificates = blocks(certificate);
        List<PemBlock> keys = blocks(key);
        List<X509Certificate> chain = certificates(certificates);
        if (chain.isEmpty()) {
            throw new IllegalArgumentException(
                    certificates.stream().anyMatch(block -> block.type().endsWith(KEY))
                            ? "tls: failed to find certificate PEM data in certificate input, but did find a private"
                                    + " key; PEM inputs may have been switched"
                            : "tls: failed to find any PEM data in certificate input");
        }
        return new Identity(key(keys, chain.get(0).getPublicKey()), chain);
    }

    /**
     * Reads all certificates in a file.
     *
     * @throws IllegalArgumentException if there are none
     */
    public static X509Certificate[] loadCertificates(Path file) {
        List<X509Certificate> found = certificates(blocks(file));
        if (found.isEmpty()) {
            throw new IllegalArgumentException("no certificate found in " + file);
        }
        return found.toArray(new X509Certificate[0]);
    }

    /**
     * Reads the revocation lists in a file, in PEM or DER.
     *
     * @throws IllegalArgumentException if there are none: a file that is being rewritten must not let revoked clients
     *     in
     */
    public static List<CRL> loadRevocationLists(Path file) {
        try {
            List<CRL> lists = List.copyOf(
                    CertificateFactory.getInstance("X.509").generateCRLs(new ByteArrayInputStream(read(file))));
            if (lists.isEmpty()) {
                throw new CRLException("the file is empty");
            }
            return lists;
        } catch (GeneralSecurityException malformed) {
            throw new IllegalArgumentException(
                    file + " is not a certificate revocation list in PEM or DER format: " + malformed.getMessage(),
                    malformed);
        }
    }

    private static List<PemBlock> blocks(Path file) {
        String text = new String(read(file), StandardCharsets.ISO_8859_1);
        return BLOCK.matcher(text)
                .results()
                .map(found -> new PemBlock(found.group(1), found.group(2)))
                .toList();
    }

    /**
     * Reads a whole file.
     *
     * @throws IllegalArgumentException with the name of the file and the reason, if it can't be read
     */
    public static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException missing) {
            throw new IllegalArgumentException("open " + file + ": no such file or directory", missing);
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(
                    Files.isDirectory(file)
                            ? "read " + file + ": is a directory"
                            : "open " + file + (Files.isReadable(file) ? ": " + unreadable : ": permission denied"),
                    unreadable);
        }
    }

    private static List<X509Certificate> certificates(List<PemBlock> blocks) {
        return blocks.stream()
                .filter(block -> block.type().equals(CERTIFICATE))
                .map(block -> certificate(block.bytes()))
                .toList();
    }

    private static X509Certificate certificate(byte[] bytes) {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(bytes));
        } catch (GeneralSecurityException malformed) {
            throw new IllegalArgumentException(
                    "x509: malformed certificate (" + malformed.getMessage()
                            + "); inspect it with \"openssl x509 -text\", and reissue it as X.509 version 3",
                    malformed);
        }
    }

    private static PrivateKey key(List<PemBlock> blocks, PublicKey owner) {
        PemBlock found = blocks.stream()
                .filter(block -> block.type().endsWith(KEY))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        blocks.stream().anyMatch(block -> block.type().equals(CERTIFICATE))
                                ? "tls: found a certificate rather than a key in the PEM for the private key"
                                : "tls: failed to find any PEM data in key input"));
        byte[] encoded = found.type().equals(KEY) ? found.bytes() : Pkcs8.wrap(found.bytes(), owner);
        try {
            PrivateKey key =
                    KeyFactory.getInstance(owner.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            if (!isKeyPair(key, owner)) {
                throw new IllegalArgumentException("tls: private key does not match public key");
            }
            return key;
        } catch (GeneralSecurityException malformed) {
            throw new IllegalArgumentException("tls: failed to parse private key", malformed);
        }
    }

    private static boolean isKeyPair(PrivateKey key, PublicKey owner) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (owner.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> owner.getAlgorithm();
                });
        signature.initSign(key);
        signature.update(PROBE);
        byte[] signed = signature.sign();
        signature.initVerify(owner);
        signature.update(PROBE);
        return signature.verify(signed);
    }

    /** Converts private keys of older formats to PKCS #8, the only one that the JDK reads. */
    private static final class Pkcs8 {
        private static final int SEQUENCE = 0x30;
        private static final int OCTETS = 0x04;
        private static final byte[] VERSION = {0x02, 0x01, 0x00};

        /**
         * Wraps a key together with its algorithm identifier (RFC 5208, 5). The identifier is copied from the public
         * key, which begins with it (RFC 5280, 4.1.2.7).
         */
        static byte[] wrap(byte[] key, PublicKey owner) {
            byte[] publicKey = owner.getEncoded();
            int algorithm = headerBytes(publicKey, 0);
            int end = algorithm + headerBytes(publicKey, algorithm) + contentBytes(publicKey, algorithm);
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            content.writeBytes(VERSION);
            content.writeBytes(Arrays.copyOfRange(publicKey, algorithm, end));
            content.writeBytes(element(OCTETS, key));
            return element(SEQUENCE, content.toByteArray());
        }

        /** Encodes a DER element: tag, length, content. A length below 128 takes one byte. */
        private static byte[] element(int tag, byte[] content) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            bytes.write(tag);
            if (content.length < 0x80) {
                bytes.write(content.length);
            } else {
                bytes.write(0x82);
                bytes.write(content.length >> 8);
                bytes.write(content.length);
            }
            bytes.writeBytes(content);
            return bytes.toByteArray();
        }

        private static int headerBytes(byte[] der, int at) {
            int length = der[at + 1] & 0xff;
            return length < 0x80 ? 2 : 2 + (length & 0x7f);
        }

        private static int contentBytes(byte[] der, int at) {
            int length = der[at + 1] & 0xff;
            if (length < 0x80) {
                return length;
            }
            int bytes = 0;
            for (int i = 0; i < (length & 0x7f); i++) {
                bytes = (bytes << 8) | (der[at + 2 + i] & 0xff);
            }
            return bytes;
        }
    }
}
