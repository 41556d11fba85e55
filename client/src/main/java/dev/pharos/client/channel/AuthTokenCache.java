package dev.pharos.client.channel;

import dev.pharos.client.concurrent.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateResponse;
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
    private final Optional<Credentials> credentials;
    private final Function<AuthenticateRequest, CompletableFuture<AuthenticateResponse>> login;

    /** The current token or the login in progress; null before the first login. */
    private @Nullable CompletableFuture<AuthToken> current;

    /** @param login sends the login request; its future may only fail with a {@link CallFailedException} */
    AuthTokenCache(
            Optional<Credentials> credentials,
            Function<AuthenticateRequest, CompletableFuture<AuthenticateResponse>> login) {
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
        if (credentials.get() instanceof Credentials.UserPassword user) {
            AuthenticateRequest request = AuthenticateRequest.newBuilder()
                    .setName(user.user())
                    .setPassword(user.password())
                    .build();
            return login.apply(request)
                    .thenApply(answer -> Optional.of(answer.getToken()))
                    .exceptionally(AuthTokenCache::emptyIfAuthDisabled);
        }
        return CompletableFuture.completedFuture(Optional.of(((Credentials.Token) credentials.get()).token()));
    }

    private static Optional<String> emptyIfAuthDisabled(Throwable thrown) {
        Throwable failure = Futures.unwrap(thrown);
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
        return credentials.filter(Credentials.UserPassword.class::isInstance).isPresent();
    }
}
