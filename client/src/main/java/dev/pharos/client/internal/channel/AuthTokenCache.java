package dev.pharos.client.internal.channel;

import dev.pharos.client.internal.channel.ConnectionOptions.Login;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateResponse;
import io.grpc.Status;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Logs in when a token is first needed and shares the token among all calls. Calls that need a token during a login
 * wait for that login. Thread-safe.
 */
final class AuthTokenCache {
    private final Optional<Login> credentials;
    private final Function<AuthenticateRequest, CompletableFuture<AuthenticateResponse>> login;

    /** The current token or the login in progress; null before the first login. */
    private @Nullable CompletableFuture<AuthToken> current;

    /** Tried first, because servers slow down clients that send wrong passwords. */
    private volatile String acceptedPassword = "";

    /** @param login sends the login request; its future may only fail with a {@link CallFailedException} */
    AuthTokenCache(
            Optional<Login> credentials, Function<AuthenticateRequest, CompletableFuture<AuthenticateResponse>> login) {
        this.credentials = credentials;
        this.login = login;
    }

    synchronized CompletableFuture<AuthToken> get() {
        CompletableFuture<AuthToken> cached = current;
        if (cached == null || cached.isCompletedExceptionally()) {
            cached = fetch().thenApply(AuthToken::new);
            current = cached;
        }
        return cached;
    }

    private CompletableFuture<Optional<String>> fetch() {
        if (credentials.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Login given = credentials.get();
        try {
            List<String> secrets = given.secrets().get();
            return given.user()
                    .map(user -> logIn(user, inTryingOrder(secrets)).exceptionally(AuthTokenCache::emptyIfAuthDisabled))
                    .orElseGet(() -> CompletableFuture.completedFuture(Optional.of(secrets.get(0))));
        } catch (IllegalArgumentException unreadable) {
            // The file may be in the middle of being replaced, so watches and leases must try again.
            return CompletableFuture.failedFuture(CallFailedException.of(
                    Status.UNAVAILABLE.withDescription(unreadable.getMessage()),
                    CallFailedException.Outcome.NOT_APPLIED));
        }
    }

    /** The first one is repeated, because the password may change between two attempts. */
    private List<String> inTryingOrder(List<String> passwords) {
        int first = Math.max(0, passwords.indexOf(acceptedPassword));
        return passwords.size() == 1
                ? passwords
                : List.of(passwords.get(first), passwords.get(1 - first), passwords.get(first));
    }

    private CompletableFuture<Optional<String>> logIn(String user, List<String> passwords) {
        String password = passwords.get(0);
        return login.apply(AuthenticateRequest.newBuilder()
                        .setName(user)
                        .setPassword(password)
                        .build())
                .thenApply(answer -> {
                    acceptedPassword = password;
                    return Optional.of(answer.getToken());
                })
                .exceptionallyCompose(failure -> passwords.size() > 1
                                && CompletionCause.of(failure) instanceof CallFailedException refused
                                && refused.is(EtcdError.AUTH_FAILED)
                        ? logIn(user, passwords.subList(1, passwords.size()))
                        : CompletableFuture.failedFuture(failure));
    }

    private static Optional<String> emptyIfAuthDisabled(Throwable thrown) {
        Throwable failure = CompletionCause.of(thrown);
        if (failure instanceof CallFailedException callFailure && callFailure.is(EtcdError.AUTH_NOT_ENABLED)) {
            return Optional.empty();
        }
        throw new CompletionException(failure);
    }

    /**
     * Discards a token that a server rejected, so that the next call logs in again. Does nothing if there is a newer
     * one.
     *
     * @return whether a new token can be obtained, so that the call is worth repeating
     */
    synchronized boolean invalidate(AuthToken rejected) {
        CompletableFuture<AuthToken> cached = current;
        if (cached != null && cached.isDone() && !cached.isCompletedExceptionally() && cached.join() == rejected) {
            current = null;
        }
        return credentials.filter(Login::isRenewable).isPresent();
    }
}
