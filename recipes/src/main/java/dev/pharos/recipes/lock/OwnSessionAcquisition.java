package dev.pharos.recipes.lock;

import dev.pharos.client.Client;
import dev.pharos.recipes.internal.contention.TimedFutures;
import dev.pharos.recipes.session.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Opens a session for each call, and closes it with the handle. */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
record OwnSessionAcquisition(Client client, Duration ttl, Function<Session, LockAcquisition> inner)
        implements LockAcquisition {
    @Override
    public CompletableFuture<LockHandle> acquire(AcquireCall call) {
        Session session = Session.openRecovering(client, ttl);
        CompletableFuture<LockHandle> acquired = TimedFutures.map(
                inner.apply(session).acquire(call), handle -> withSession(session, handle), LockHandle::closeAsync);
        acquired.whenComplete((handle, failure) -> {
            if (failure != null) {
                session.close();
            }
        });
        return acquired;
    }

    @Override
    public CompletableFuture<Optional<LockHandle>> tryAcquire(AcquireCall call) {
        Session session = Session.openRecovering(client, ttl);
        CompletableFuture<Optional<LockHandle>> acquired = TimedFutures.map(
                inner.apply(session).tryAcquire(call),
                result -> result.map(acquiredHandle -> withSession(session, acquiredHandle)),
                result -> result.ifPresent(LockHandle::closeAsync));
        acquired.whenComplete((handle, failure) -> {
            if (failure != null || handle.isEmpty()) {
                session.close();
            }
        });
        return acquired;
    }

    private static LockHandle withSession(Session session, LockHandle handle) {
        return handle.withRelease(() -> handle.closeAsync().whenComplete((released, failure) -> session.close()));
    }
}
