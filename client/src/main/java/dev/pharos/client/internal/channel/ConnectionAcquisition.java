package dev.pharos.client.internal.channel;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.client.internal.failover.ActiveEndpoint;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.internal.CompletionCause;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Waits for a connection to a serving member and for a valid auth token. It has no timeout: it continues until the
 * future is cancelled, and fails only if the login is rejected.
 */
final class ConnectionAcquisition {
    /** A connection to a member, and the auth token for requests on it. */
    record AuthenticatedConnection(GrpcConnection connection, AuthToken token) {}

    private final ActiveEndpoint<GrpcConnection> activeEndpoint;
    private final LeaderRequirement leaderRequirement;
    private final Supplier<CompletableFuture<AuthToken>> tokenSource;
    private final CompletableFuture<AuthenticatedConnection> result = new CompletableFuture<>();

    private ConnectionAcquisition(
            ActiveEndpoint<GrpcConnection> activeEndpoint,
            LeaderRequirement leaderRequirement,
            Supplier<CompletableFuture<AuthToken>> tokenSource) {
        this.activeEndpoint = activeEndpoint;
        this.leaderRequirement = leaderRequirement;
        this.tokenSource = tokenSource;
    }

    /** Starts waiting. Cancel the future to stop. */
    static CompletableFuture<AuthenticatedConnection> acquire(
            ActiveEndpoint<GrpcConnection> activeEndpoint,
            LeaderRequirement leaderRequirement,
            Supplier<CompletableFuture<AuthToken>> tokenSource) {
        ConnectionAcquisition acquisition = new ConnectionAcquisition(activeEndpoint, leaderRequirement, tokenSource);
        acquisition.connect();
        return acquisition.result;
    }

    private void connect() {
        CompletableFuture<GrpcConnection> member = switch (leaderRequirement) {
            case REQUIRED -> activeEndpoint.findServing();
            case NOT_REQUIRED -> activeEndpoint.findConnected();
        };
        if (!member.isDone()) {
            detach(result.whenComplete((acquired, failure) -> member.cancel(false)));
        }
        detach(member.thenAccept(this::authenticate));
    }

    private void authenticate(GrpcConnection connection) {
        detach(tokenSource.get().whenComplete((token, failure) -> {
            if (token != null) {
                result.complete(new AuthenticatedConnection(connection, token));
            } else if (!result.isDone()) {
                onLoginFailed(CompletionCause.of(failure));
            }
        }));
    }

    private void onLoginFailed(Throwable failure) {
        // The login timeout is shorter than that of many calls that wait for it.
        if (failure instanceof CallFailedException login && login.isTimeout()) {
            connect();
        } else {
            result.completeExceptionally(failure);
        }
    }
}
