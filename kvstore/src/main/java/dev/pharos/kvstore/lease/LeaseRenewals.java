package dev.pharos.kvstore.lease;

import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.kvstore.lease.LeaseStore.LeaseRenewalResult;
import dev.pharos.kvstore.lease.LeaseStore.RemainingTtl;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Renews leases on the leader. Thread-safe.
 *
 * <p>Usually the result is available at once and no log entry is needed. A renewal waits in two cases: an expired lease
 * must be revoked first, and a checkpoint of the lease must be cleared first, by one entry for all concurrent renewals.
 */
public final class LeaseRenewals {
    /** The TTL that tells clients that the lease doesn't exist. */
    private static final long EXPIRED_TTL = 0;

    private static final int ATTEMPTS = 3;

    private final LeaseStore leases;
    private final LeaseProposals proposals;
    private final ConcurrentMap<Long, CompletableFuture<Void>> clearing = new ConcurrentHashMap<>();

    public LeaseRenewals(LeaseStore leases, LeaseProposals proposals) {
        this.leases = leases;
        this.proposals = proposals;
    }

    /**
     * Renews a lease and returns its granted TTL in seconds, or 0 if the lease doesn't exist or has expired. The stage
     * fails with a {@link RequestRejectedException} NOT_PRIMARY_LESSOR if this member isn't the leader (ask the leader
     * instead), and with the failure of the proposal if a checkpoint couldn't be cleared.
     */
    public CompletionStage<Long> renew(long id) {
        return renew(id, ATTEMPTS);
    }

    private CompletionStage<Long> renew(long id, int attempts) {
        LeaseRenewalResult renewal = leases.renew(id);
        if (renewal instanceof LeaseRenewalResult.Renewed renewed) {
            return CompletableFuture.completedFuture(renewed.ttlSeconds());
        }
        if (renewal instanceof LeaseRenewalResult.NotFound) {
            return CompletableFuture.completedFuture(EXPIRED_TTL);
        }
        if (renewal instanceof LeaseRenewalResult.Expired expired) {
            return expired.revoked().thenApply(ended -> EXPIRED_TTL);
        }
        // After the entry is applied, everything is checked again: the lease may be gone by then (etcd 20616).
        if (renewal instanceof LeaseRenewalResult.Checkpointed checkpointed && attempts > 0) {
            return clearCheckpoint(id, checkpointed.term()).thenCompose(cleared -> renew(id, attempts - 1));
        }
        return CompletableFuture.failedFuture(new RequestRejectedException(EtcdError.NOT_PRIMARY_LESSOR));
    }

    private CompletionStage<Void> clearCheckpoint(long id, long term) {
        CompletableFuture<Void> own = new CompletableFuture<>();
        CompletableFuture<Void> pending = clearing.putIfAbsent(id, own);
        if (pending != null) {
            return pending;
        }
        Failpoint.BEFORE_CHECKPOINT_IN_LEASE_RENEW.hit();
        CompletionStage<?> proposed;
        try {
            proposed = proposals.checkpoint(List.of(new RemainingTtl(id, 0)), term);
        } catch (RuntimeException rejected) {
            proposed = CompletableFuture.failedFuture(rejected);
        }
        proposed.whenComplete((done, failure) -> {
            clearing.remove(id, own);
            if (failure == null) {
                own.complete(null);
            } else {
                own.completeExceptionally(failure);
            }
        });
        return own;
    }
}
