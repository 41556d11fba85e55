package dev.pharos.server.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.tls.PemFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.jspecify.annotations.Nullable;

/**
 * The keys that sign and verify JSON web tokens with one algorithm (RFC 7518, 3).
 *
 * @param signingKey empty if this member only verifies
 * @param verifyingKeys several while a key is being replaced
 */
record JwtKeys(String algorithm, Optional<Key> signingKey, List<Key> verifyingKeys) {
    private static final byte[] PROBE = {1, 2, 3};

    /** @throws IllegalArgumentException if the files can't be used with this algorithm */
    static JwtKeys load(String algorithm, Optional<Path> privateFile, Optional<Path> publicFile) {
        if (!algorithm.matches("(HS|RS|PS|ES)(256|384|512)|EdDSA")) {
            throw new IllegalArgumentException(
                    "sign-method " + algorithm + " is unknown; use EdDSA, or ES, RS, PS or HS with 256, 384 or 512");
        }
        if (algorithm.startsWith("HS")) {
            Path file = privateFile.orElseThrow(
                    () -> new IllegalArgumentException("set priv-key to the file with the secret"));
            Key secret = new SecretKeySpec(PemFiles.read(file), "HmacSHA" + algorithm.substring(2));
            return new JwtKeys(algorithm, Optional.of(secret), List.of(secret));
        }
        Path verifying = publicFile
                .or(() -> privateFile)
                .orElseThrow(() -> new IllegalArgumentException("set priv-key, pub-key or both"));
        JwtKeys keys = new JwtKeys(
                algorithm,
                privateFile.map(
                        file -> read(file, "private", JwtKeys::privateKey).get(0)),
                read(verifying, "public", JwtKeys::publicKey));
        for (Key key : keys.verifyingKeys()) {
            // Also throws if the key is of another kind.
            if (keys.verifies(key, PROBE, new byte[64])) {
                throw new IllegalArgumentException(
                        "this JDK accepts forged signatures (CVE-2022-21449); update the JDK");
            }
        }
        if (privateFile.isPresent() && !keys.verifies(PROBE, keys.sign(PROBE))) {
            throw new IllegalArgumentException(verifying + " does not contain the public key for " + privateFile.get());
        }
        return keys;
    }

    /** Returns the key in a PEM block, or null if the block has no key of the requested kind. */
    private interface KeyReader {
        @Nullable
        Key read(Object block) throws IOException;
    }

    private static List<Key> read(Path file, String kind, KeyReader reader) {
        List<Key> keys = new ArrayList<>();
        try (PEMParser parser = new PEMParser(new StringReader(new String(PemFiles.read(file), US_ASCII)))) {
            for (Object block = parser.readObject(); block != null; block = parser.readObject()) {
                Optional.ofNullable(reader.read(block instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : block))
                        .ifPresent(keys::add);
            }
        } catch (IOException | IllegalStateException malformed) {
            throw new IllegalArgumentException(file + " is malformed: " + malformed.getMessage(), malformed);
        }
        if (keys.isEmpty()) {
            throw new IllegalArgumentException(file + " contains no unencrypted " + kind + " key in PEM format");
        }
        return List.copyOf(keys);
    }

    private static @Nullable Key privateKey(Object block) throws IOException {
        return block instanceof PrivateKeyInfo key ? new JcaPEMKeyConverter().getPrivateKey(key) : null;
    }

    private static @Nullable Key publicKey(Object block) throws IOException {
        if (block instanceof X509CertificateHolder certificate) {
            return publicKey(certificate.getSubjectPublicKeyInfo());
        }
        if (block instanceof PrivateKeyInfo key) {
            return publicKey(SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(
                    publicPart(PrivateKeyFactory.createKey(key))));
        }
        return block instanceof SubjectPublicKeyInfo key ? new JcaPEMKeyConverter().getPublicKey(key) : null;
    }

    private static AsymmetricKeyParameter publicPart(AsymmetricKeyParameter key) throws IOException {
        if (key instanceof RSAPrivateCrtKeyParameters rsa) {
            return new RSAKeyParameters(false, rsa.getModulus(), rsa.getPublicExponent());
        }
        if (key instanceof ECPrivateKeyParameters ec) {
            return new ECPublicKeyParameters(ec.getParameters().getG().multiply(ec.getD()), ec.getParameters());
        }
        if (key instanceof Ed25519PrivateKeyParameters edwards) {
            return edwards.generatePublicKey();
        }
        throw new IOException("the key is not an RSA, ECDSA or Ed25519 key");
    }

    byte[] sign(byte[] content) {
        Key key = signingKey.orElseThrow(() -> new RequestRejectedException(EtcdError.VERIFY_ONLY_KEY));
        try {
            if (key instanceof PrivateKey privateKey) {
                Signature signature = newSignature();
                signature.initSign(privateKey);
                signature.update(content);
                return signature.sign();
            }
            Mac mac = Mac.getInstance(key.getAlgorithm());
            mac.init(key);
            return mac.doFinal(content);
        } catch (GeneralSecurityException unsuitable) {
            throw unsuitable(key, unsuitable);
        }
    }

    boolean verifies(byte[] content, byte[] signed) {
        return verifyingKeys.stream().anyMatch(key -> verifies(key, content, signed));
    }

    private boolean verifies(Key key, byte[] content, byte[] signed) {
        if (!(key instanceof PublicKey publicKey)) {
            return MessageDigest.isEqual(sign(content), signed);
        }
        try {
            Signature signature = newSignature();
            signature.initVerify(publicKey);
            signature.update(content);
            return signature.verify(signed);
        } catch (SignatureException malformed) {
            return false;
        } catch (GeneralSecurityException unsuitable) {
            throw unsuitable(key, unsuitable);
        }
    }

    private IllegalArgumentException unsuitable(Key key, Exception cause) {
        return new IllegalArgumentException(
                "the " + key.getAlgorithm() + " key cannot be used with sign-method " + algorithm, cause);
    }

    private Signature newSignature() throws GeneralSecurityException {
        String bits = algorithm.substring(2);
        return switch (algorithm.substring(0, 2)) {
            case "RS" -> Signature.getInstance("SHA" + bits + "withRSA");
            case "ES" -> Signature.getInstance("SHA" + bits + "withECDSAinP1363Format");
            case "PS" -> {
                Signature pss = Signature.getInstance("RSASSA-PSS");
                String digest = "SHA-" + bits;
                pss.setParameter(new PSSParameterSpec(
                        digest, "MGF1", new MGF1ParameterSpec(digest), Integer.parseInt(bits) / Byte.SIZE, 1));
                yield pss;
            }
            default -> Signature.getInstance("Ed25519");
        };
    }
}
