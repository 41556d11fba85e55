package dev.pharos.kvstore.lease;

import dev.pharos.kvstore.lease.LeaseStore.RemainingTtl;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The port through which leases propose log entries. Implementations are thread-safe and don't block.
 *
 * <p>A returned stage completes when the entry is applied on this member, or when this member no longer expects it to
 * be applied. The stage of a revoke fails with the {@link dev.pharos.kvstore.model.RequestRejectedException} if the
 * revoke had no effect.
 *
 * <p>Each proposal carries the term of the leader that found the lease expired or due. An entry that is in the log
 * under a later term must have no effect: the leader of that term has restarted every lease, and clients renew their
 * leases there (etcd 12528, 15247). Proposals of one term enter the log in the order in which they were made, or not at
 * all.
 */
public interface LeaseProposals {
    CompletionStage<?> revoke(long id, long term);

    CompletionStage<?> checkpoint(List<RemainingTtl> checkpoints, long term);
}
