package dev.pharos.client;

import java.nio.file.Path;

/** How the client authenticates to servers with authentication enabled. */
public sealed interface Credentials {
    /** A user name and password. The client logs in on the first call, and again when a server rejects the token. */
    record UserPassword(String user, String password) implements Credentials {
        @Override
        public String toString() {
            return "UserPassword[user=" + user + "]";
        }
    }

    /**
     * A user whose password is read from a file at each login, so that it can change while the client runs. During a
     * change, the file may have the old and the new password, one per line; the client tries both.
     */
    record PasswordFile(String user, Path file) implements Credentials {}

    /** An auth token that another program keeps current. The file is read again when a server rejects the token. */
    record TokenFile(Path file) implements Credentials {}

    /** An auth token from elsewhere. The client can't renew it. */
    record Token(String token) implements Credentials {
        @Override
        public String toString() {
            return "Token[]";
        }
    }
}
