package dev.pharos.server.config;

/** A member can't start because a certificate, a key or its audit log can't be used. */
public final class SecuritySetupException extends ServerStartException {
    private static final long serialVersionUID = 1L;

    /** @param subject what was being set up, such as {@code TLS for clients} */
    public SecuritySetupException(String subject, Exception cause) {
        this(subject, String.valueOf(cause.getMessage()), cause);
    }

    public SecuritySetupException(String subject, String reason, Exception cause) {
        super("cannot set up " + subject + ": " + reason, cause);
    }
}
