package dev.pharos.kvstore.bbolt;

/** A database file is damaged or isn't a bbolt database. The message names the page. */
public final class BoltDatabaseException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    BoltDatabaseException(String message) {
        super(message);
    }
}
