package dev.pharos.kvstore.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;

/** Hashes passwords with bcrypt, in the format of etcd. Each call takes about 60 ms at the default cost. */
public final class PasswordHashes {
    /** bcrypt ignores the rest of a longer password. */
    public static final int MAX_PASSWORD_BYTES = 72;

    private static final int SALT_BYTES = 16;
    private static final int DEFAULT_COST = 10;

    private PasswordHashes() {}

    public static ByteString hash(ByteString password, int cost) {
        return ByteString.copyFrom(hasher().hash(cost, truncate(password).toByteArray()));
    }

    /** Hashes a password from a log entry with a salt that is the same on all members. */
    public static ByteString hashInLog(ByteString password, long requestId, long authRevision) {
        byte[] salt = ByteBuffer.allocate(SALT_BYTES)
                .putLong(requestId)
                .putLong(authRevision)
                .array();
        return ByteString.copyFrom(
                hasher().hash(DEFAULT_COST, salt, truncate(password).toByteArray()));
    }

    /** Returns whether a password has this hash. No password matches an empty or malformed one. */
    public static boolean matches(ByteString password, ByteString hash) {
        try {
            return BCrypt.verifyer(null, LongPasswordStrategies.none())
                    .verify(truncate(password).toByteArray(), hash.toByteArray())
                    .verified;
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    /** Returns a copy of the part of a password that bcrypt uses. */
    public static ByteString truncate(ByteString password) {
        return ByteString.copyFrom(password.asReadOnlyByteBuffer(), Math.min(MAX_PASSWORD_BYTES, password.size()));
    }

    private static BCrypt.Hasher hasher() {
        return BCrypt.with(LongPasswordStrategies.none());
    }
}
