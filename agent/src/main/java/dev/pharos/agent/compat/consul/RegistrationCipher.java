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
 * Encrypts the saved registrations. Their tokens contain passwords, with which the agent must log in after a restart,
 * and the headers of their checks may contain other secrets. Thread-safe.
 */
final class RegistrationCipher {
    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path file;
    private final SecretKeySpec key;

    /** Reads the key from a file, which is created if it does not exist. */
    RegistrationCipher(Path file) throws IOException {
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

    byte[] encrypt(String text) throws IOException {
        byte[] nonce = random(NONCE_BYTES);
        return Bytes.concat(nonce, apply(Cipher.ENCRYPT_MODE, nonce, text.getBytes(UTF_8)));
    }

    String decrypt(byte[] bytes) throws IOException {
        byte[] nonce = Arrays.copyOf(bytes, NONCE_BYTES);
        return new String(
                apply(Cipher.DECRYPT_MODE, nonce, Arrays.copyOfRange(bytes, NONCE_BYTES, bytes.length)), UTF_8);
    }

    private byte[] apply(int mode, byte[] nonce, byte[] input) throws IOException {
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
            return cipher.doFinal(input);
        } catch (GeneralSecurityException failure) {
            throw new IOException("it was not encrypted with the key in " + file, failure);
        }
    }
}
