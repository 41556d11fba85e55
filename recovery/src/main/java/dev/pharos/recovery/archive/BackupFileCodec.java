package dev.pharos.recovery.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import dev.pharos.recovery.archive.BackupArchive.DamagedFileException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The format of a backup's files. Immutable.
 *
 * <pre>
 *   "PHAROS-BACKUP", the version 1, 8 bytes that identify the key (zeros without one), then, encrypted if there is a
 *   key: gzip of: the content in blocks with their lengths, an empty block, and the SHA-256 of the file's name and
 *   content
 * </pre>
 *
 * The name says to which cluster and revisions a file belongs, so a renamed or foreign file fails its checksum.
 * The encryption is Tink's AES-GCM-HKDF for streams, with a key of its own for each file.
 */
final class BackupFileCodec {
    private static final byte[] MAGIC = "PHAROS-BACKUP".getBytes(UTF_8);
    private static final int VERSION = 1;
    private static final int KEY_ID_BYTES = 8;
    private static final int KEY_BYTES = 32;
    private static final int BLOCK_BYTES = 64 << 10;

    private final Optional<StreamingAead> cipher;
    private final byte[] keyId;

    /** @param keyFile has at least 32 random characters */
    BackupFileCodec(Optional<Path> keyFile) throws IOException {
        if (keyFile.isEmpty()) {
            this.cipher = Optional.empty();
            this.keyId = new byte[KEY_ID_BYTES];
            return;
        }
        byte[] key = Files.readString(keyFile.get(), StandardCharsets.ISO_8859_1)
                .strip()
                .getBytes(StandardCharsets.ISO_8859_1);
        if (key.length < KEY_BYTES) {
            throw new IllegalArgumentException(keyFile.get() + " must contain at least " + KEY_BYTES
                    + " random characters; generate a key with: openssl rand -base64 32");
        }
        this.keyId = Arrays.copyOf(digestOf("the ID of a backup's key").digest(key), KEY_ID_BYTES);
        try {
            this.cipher = Optional.of(new AesGcmHkdfStreaming(key, "HmacSha256", KEY_BYTES, BLOCK_BYTES, 0));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static MessageDigest digestOf(String name) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update((name + "\n").getBytes(UTF_8));
            return digest;
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Writes a file, and closes it. */
    void encode(String name, InputStream content, OutputStream file) throws IOException {
        file.write(MAGIC);
        file.write(VERSION);
        file.write(keyId);
        MessageDigest digest = digestOf(name);
        try (DataOutputStream out = new DataOutputStream(new FastGzipStream(encrypting(file)))) {
            byte[] block;
            do {
                block = content.readNBytes(BLOCK_BYTES);
                digest.update(block);
                out.writeInt(block.length);
                out.write(block);
            } while (block.length > 0);
            out.write(digest.digest());
        }
    }

    private OutputStream encrypting(OutputStream file) throws IOException {
        try {
            return cipher.isPresent() ? cipher.get().newEncryptingStream(file, MAGIC) : file;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /**
     * Reads a file. The output is valid only if this method returns normally.
     *
     * @param file must not fail, so that every read error indicates damage
     */
    void decode(String name, InputStream file, OutputStream content, long maxBytes) throws IOException {
        checkHead(name, file);
        MessageDigest digest = digestOf(name);
        try (DataInputStream in = reading(
                name,
                () -> new DataInputStream(new GZIPInputStream(
                        cipher.isPresent() ? cipher.get().newDecryptingStream(file, MAGIC) : file, BLOCK_BYTES)))) {
            byte[] block;
            long bytes = 0;
            do {
                block = reading(name, () -> in.readNBytes(Math.max(0, Math.min(BLOCK_BYTES, in.readInt()))));
                bytes += block.length;
                if (bytes > maxBytes) {
                    throw new DamagedFileException(name, "exceeds the maximum size of a backup file");
                }
                digest.update(block);
                content.write(block);
            } while (block.length > 0);
            byte[] expected = digest.digest();
            // One more byte, so that the end is read and checked, too.
            if (!Arrays.equals(expected, reading(name, () -> in.readNBytes(expected.length + 1)))) {
                throw new DamagedFileException(name, "fails its checksum: it is damaged, or from another backup");
            }
        }
    }

    private interface Read<T> {
        T run() throws IOException, GeneralSecurityException;
    }

    private static <T> T reading(String name, Read<T> read) throws DamagedFileException {
        try {
            return read.run();
        } catch (IOException | GeneralSecurityException damage) {
            throw new DamagedFileException(name, "is damaged or truncated");
        }
    }

    private void checkHead(String name, InputStream file) throws IOException {
        if (!Arrays.equals(file.readNBytes(MAGIC.length), MAGIC)) {
            throw new DamagedFileException(name, "is damaged, or was not written by pharos backup");
        }
        if (file.read() != VERSION) {
            throw new DamagedFileException(name, "is damaged, or was written by a newer version of Pharos");
        }
        byte[] found = file.readNBytes(KEY_ID_BYTES);
        if (Arrays.equals(found, keyId)) {
            return;
        }
        if (cipher.isEmpty()) {
            throw new DamagedFileException(name, "is encrypted; specify its key with --encryption-key-file");
        }
        throw new DamagedFileException(
                name,
                Arrays.equals(found, new byte[KEY_ID_BYTES])
                        ? "is not encrypted, but --encryption-key-file is set"
                        : "is encrypted with a different key than the one in --encryption-key-file");
    }

    private static final class FastGzipStream extends GZIPOutputStream {
        FastGzipStream(OutputStream out) throws IOException {
            super(out, BLOCK_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    boolean isEncrypting() {
        return cipher.isPresent();
    }
}
