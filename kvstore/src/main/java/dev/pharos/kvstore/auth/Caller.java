package dev.pharos.kvstore.auth;

/** The sender of a request. It is identified again whenever it is needed, because credentials expire. Thread-safe. */
@FunctionalInterface
public interface Caller {
    Caller ANONYMOUS = state -> AuthInfo.ANONYMOUS;

    /** Returns a caller that is already authenticated as this user and is never verified again. */
    static Caller named(String user) {
        return state -> new AuthInfo(user, state.revision());
    }

    /**
     * Returns who the caller is in this state. Doesn't block.
     *
     * @throws dev.pharos.kvstore.model.RequestRejectedException if its credentials are invalid
     */
    AuthInfo identify(AuthState state);
}
