package dev.pharos.agent.compat.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import dev.pharos.wire.internal.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts the tokens in the saved registrations. A token contains the password of its user, and the agent must be able
 * to log in with it after a restart. Thread-safe.
 */
final class TokenCipher {
    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path file;
    private final SecretKeySpec key;

    /** Reads the key from a file, which is created if it does not exist. */
    TokenCipher(Path file) throws IOException {
        if (!Files.exists(file)) {
            DurableFiles.replacePrivate(
                    file, out -> out.write(Base64.getEncoder().encode(random(KEY_BYTES))));
        }
        byte[] secret = Files.readAllBytes(file);
        if (secret.length < KEY_BYTES) {
            throw new IOException(
                    file + " must contain at least 32 random characters; generate a key with: openssl rand -base64 32");
        }
        this.file = file;
        this.key = new SecretKeySpec(Hashing.sha256().hashBytes(secret).asBytes(), "AES");
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    String encrypt(String token) throws IOException {
        byte[] nonce = random(NONCE_BYTES);
        return token.isEmpty()
                ? ""
                : Base64.getEncoder()
                        .encodeToString(Bytes.concat(nonce, apply(Cipher.ENCRYPT_MODE, nonce, token.getBytes(UTF_8))));
    }

    String decrypt(String text) throws IOException {
        byte[] bytes = Base64.getDecoder().decode(text);
        return text.isEmpty()
                ? ""
                : new String(
                        apply(
                                Cipher.DECRYPT_MODE,
                                Arrays.copyOf(bytes, NONCE_BYTES),
                                Arrays.copyOfRange(bytes, NONCE_BYTES, bytes.length)),
                        UTF_8);
    }

    private byte[] apply(int mode, byte[] nonce, byte[] input) throws IOException {
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
            return cipher.doFinal(input);
        } catch (GeneralSecurityException failure) {
            throw new IOException("the token does not match the key in " + file, failure);
        }
    }
}
