package dev.pharos.cli.frame;

/** An invalid command line. The message has the wording of etcd's tools. */
public final class UsageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public UsageException(String text) {
        super(text);
    }

    UsageException(String text, Throwable cause) {
        super(text, cause);
    }

    public String text() {
        return String.valueOf(getMessage());
    }
}
