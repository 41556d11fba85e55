package dev.pharos.kvstore.operations;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.raft.model.RoleName;
import dev.pharos.runtime.budget.FairQueue;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.Tenant;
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

    /** Each request in progress has its own connection to the leader, whose peer port also carries Raft's messages. */
    private static final int MAX_CLIENT_REQUESTS = 64;

    private final MemberContext member;
    private final LeaderClient requests;
    private final Duration timeout;

    @GuardedBy("this")
    private Connections connections = new Connections(0);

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

    /**
     * Like {@link #call}, for requests of which clients can send any number. Tenants take turns for the connections.
     */
    <T> CompletionStage<T> callInTurn(
            Tenant tenant, Supplier<CompletionStage<T>> local, Function<ClusterMember, CompletionStage<T>> remote) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        return call(
                local,
                leader -> connectionsTo(leader).send(tenant, () -> {
                    boolean isCurrent =
                            member.status().leader() == leader.id() && System.nanoTime() - deadlineNanos < 0;
                    return isCurrent ? remote.apply(leader) : notLeader();
                }));
    }

    /** The requests to a failed leader hang until they time out, and must not delay those to its successor. */
    private synchronized Connections connectionsTo(ClusterMember leader) {
        if (connections.leader != leader.id()) {
            connections = new Connections(leader.id());
        }
        return connections;
    }

    private static <T> CompletionStage<T> notLeader() {
        return CompletableFuture.failedFuture(new RequestRejectedException(EtcdError.NOT_LEADER));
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
            return leader().map(remote).orElseGet(LeaderForwarder::notLeader);
        } catch (RuntimeException rejected) {
            return CompletableFuture.failedFuture(rejected);
        }
    }

    private Optional<ClusterMember> leader() {
        long id = member.status().leader();
        return id == member.memberId() ? Optional.empty() : member.cluster().member(id);
    }

    /** The connections for the requests of clients to one leader. A request that waits belongs to a charged call. */
    private final class Connections {
        final long leader;

        @GuardedBy("this")
        private final FairQueue<Tenant, Runnable> waiting = new FairQueue<>();

        @GuardedBy("this")
        private int used;

        Connections(long leader) {
            this.leader = leader;
        }

        <T> CompletionStage<T> send(Tenant tenant, Supplier<CompletionStage<T>> request) {
            CompletableFuture<Void> turn = new CompletableFuture<>();
            CompletionStage<T> response = turn.thenCompose(free -> request.get());
            whenDone(response, (result, failure) -> release());
            Executor executor = member.reads().executorOf(tenant);
            if (acquireOrWait(tenant, () -> executor.execute(() -> turn.complete(null)))) {
                turn.complete(null);
            }
            return response;
        }

        private synchronized boolean acquireOrWait(Tenant tenant, Runnable onTurn) {
            if (used == MAX_CLIENT_REQUESTS) {
                waiting.add(tenant, onTurn);
                return false;
            }
            used++;
            return true;
        }

        private void release() {
            Runnable next;
            synchronized (this) {
                next = waiting.poll();
                used -= next == null ? 1 : 0;
            }
            if (next != null) {
                next.run();
            }
        }
    }
}
