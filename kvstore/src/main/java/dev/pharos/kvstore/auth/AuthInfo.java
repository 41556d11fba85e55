package dev.pharos.kvstore.auth;

/**
 * An authenticated user, as the header of a log entry names it.
 *
 * @param user empty without credentials
 * @param revision the auth revision at which the credentials were valid; 0 without credentials
 */
public record AuthInfo(String user, long revision) {
    public static final AuthInfo ANONYMOUS = new AuthInfo("", 0);

    /**
     * The identity for a member's internal requests. The user root always exists, and this revision is never outdated.
     */
    public static final AuthInfo SYSTEM = new AuthInfo(AuthState.ROOT, Long.MAX_VALUE);
}
