package dev.pharos.client;

import java.nio.file.Path;

/** The credentials with which the client authenticates to servers that have authentication enabled. */
public sealed interface Credentials {
    /** A user name and password. The client logs in on the first call, and again when a server rejects the token. */
    record UserPassword(String user, String password) implements Credentials {
        @Override
        public String toString() {
            return "UserPassword[user=" + user + "]";
        }
    }

    /**
     * A user whose password is read from a file at each login, so that the password can change while the client runs.
     * During a password rotation, the file may contain both the old and the new password, one per line. The client then
     * tries both passwords.
     */
    record PasswordFile(String user, Path file) implements Credentials {}

    /**
     * An authentication token in a file that another process keeps up to date. The client reads the file again when a
     * server rejects the token.
     */
    record TokenFile(Path file) implements Credentials {}

    /** An externally issued authentication token. The client cannot renew this token. */
    record Token(String token) implements Credentials {
        @Override
        public String toString() {
            return "Token[]";
        }
    }
}
