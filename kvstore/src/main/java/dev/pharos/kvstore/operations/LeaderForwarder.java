package dev.pharos.kvstore.operations;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.raft.model.RoleName;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs requests that only the leader can serve: locally if this member is the leader, otherwise on the remote leader.
 * Retries while the leader changes, until the timeout of a request. Requests must be idempotent. Thread-safe.
 */
public final class LeaderForwarder {
    private static final long RETRY_DELAY_MILLIS = 50;

    /** Errors of a member that is no longer the leader, or can't confirm that it is. */
    private static final Set<EtcdError> NOT_LEADER_ERRORS = Set.of(EtcdError.NOT_LEADER, EtcdError.NOT_PRIMARY_LESSOR);

    private final MemberContext member;
    private final LeaderClient requests;
    private final Duration timeout;

    public LeaderForwarder(MemberContext member, LeaderClient requests, Duration timeout) {
        this.member = member;
        this.requests = requests;
        this.timeout = timeout;
    }

    LeaderClient client() {
        return requests;
    }

    /** Fails with the {@link RequestRejectedException} of the leader, or with NO_LEADER or TIMEOUT. */
    <T> CompletionStage<T> call(
            Supplier<CompletionStage<T>> local, Function<ClusterMember, CompletionStage<T>> remote) {
        return retry(() -> tryOnce(local, remote), System.nanoTime() + timeout.toNanos());
    }

    private <T> CompletionStage<T> retry(Supplier<CompletionStage<T>> attempt, long deadlineNanos) {
        return attempt.get().exceptionallyCompose(failure -> {
            Throwable cause = CompletionCause.of(failure);
            if (cause instanceof RequestRejectedException rejected && !NOT_LEADER_ERRORS.contains(rejected.error())) {
                return CompletableFuture.failedFuture(cause);
            }
            if (System.nanoTime() > deadlineNanos) {
                return CompletableFuture.failedFuture(new RequestRejectedException(
                        member.status().leader() == 0 ? EtcdError.NO_LEADER : EtcdError.TIMEOUT));
            }
            Executor later = CompletableFuture.delayedExecutor(RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS);
            return CompletableFuture.runAsync(() -> {}, later).thenCompose(paused -> retry(attempt, deadlineNanos));
        });
    }

    private <T> CompletionStage<T> tryOnce(
            Supplier<CompletionStage<T>> local, Function<ClusterMember, CompletionStage<T>> remote) {
        try {
            if (member.status().role() == RoleName.LEADER) {
                return local.get();
            }
            return leader().map(remote)
                    .orElseGet(
                            () -> CompletableFuture.failedFuture(new RequestRejectedException(EtcdError.NOT_LEADER)));
        } catch (RuntimeException rejected) {
            return CompletableFuture.failedFuture(rejected);
        }
    }

    private Optional<ClusterMember> leader() {
        long id = member.status().leader();
        return id == member.memberId() ? Optional.empty() : member.cluster().member(id);
    }
}
