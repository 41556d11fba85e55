package dev.pharos.kvstore.bbolt;

import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.function.LongConsumer;

/** Writes and verifies the SHA-256 digest at the end of a saved snapshot file. */
public final class SnapshotFileDigest {
    public static final int DIGEST_BYTES = 32;

    /** Page sizes are multiples of this, so the file size shows whether there is a digest. */
    private static final int SECTOR_BYTES = 512;

    private static final int CHUNK_BYTES = 1 << 17;

    private SnapshotFileDigest() {}

    /** Writes the database file, like {@link BoltDatabaseWriter#writeTo}, and the digest. */
    public static void write(BoltDatabaseWriter database, OutputStream out) {
        DigestOutputStream digestStream = new DigestOutputStream(out, sha256());
        database.writeTo(digestStream);
        try {
            out.write(digestStream.getMessageDigest().digest());
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether the file ends with a digest, judging only by its size. */
    public static boolean hasDigest(Path file) {
        return size(file) % SECTOR_BYTES == DIGEST_BYTES;
    }

    /**
     * Reads the whole file and checks the digest.
     *
     * @throws BoltDatabaseException if the digest is missing or wrong
     */
    public static void verify(Path file) {
        Digests digests = digests(file, read -> {});
        if (!digests.match()) {
            throw new BoltDatabaseException("the file " + file + " is damaged: its digest is " + digests.actual()
                    + " instead of " + digests.stored());
        }
    }

    /** The computed and the stored digest of a file. */
    public record Digests(Bytes actual, Bytes stored) {
        public boolean match() {
            return actual.equals(stored);
        }
    }

    /**
     * Reads the whole file and returns both digests.
     *
     * @param progress receives the number of bytes read so far
     * @throws BoltDatabaseException if the file has no digest
     */
    public static Digests digests(Path file, LongConsumer progress) {
        if (!hasDigest(file)) {
            throw new BoltDatabaseException(file + " has no digest after the last page");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] actual = digest(in, size(file) - DIGEST_BYTES, progress);
            return new Digests(Bytes.wrapUnsafe(actual), Bytes.wrapUnsafe(in.readNBytes(DIGEST_BYTES)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] digest(InputStream in, long bytes, LongConsumer progress) throws IOException {
        MessageDigest digest = sha256();
        byte[] chunk = new byte[CHUNK_BYTES];
        long remaining = bytes;
        while (remaining > 0) {
            int count = in.read(chunk, 0, (int) Math.min(remaining, chunk.length));
            if (count < 0) {
                throw new BoltDatabaseException("the file was truncated while it was being read");
            }
            digest.update(chunk, 0, count);
            remaining -= count;
            progress.accept(bytes - remaining);
        }
        return digest.digest();
    }

    private static long size(Path file) {
        try {
            return Files.size(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JVM", e);
        }
    }
}
