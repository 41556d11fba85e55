package dev.pharos.server.config.resources;

import dev.pharos.kvstore.backend.BackendOptions;
import dev.pharos.raft.model.RaftOptions.Flow;
import dev.pharos.server.config.ServerStartException;

/**
 * Divides the heap of the process: proposals, entries that are being applied, the store's caches, and responses. Each
 * share is bounded.
 */
public record MemoryBudget(long heapBytes) {
    private static final long MIB = 1 << 20;

    /** Slightly more than the sum of the minimum shares below. */
    private static final long MIN_HEAP = 96 * MIB;

    /**
     * Divides the heap of this process.
     *
     * @throws ServerStartException if the heap is too small for a member under load
     */
    public static MemoryBudget ofThisProcess() {
        MemoryBudget budget = new MemoryBudget(Runtime.getRuntime().maxMemory());
        budget.requireEnough();
        return budget;
    }

    void requireEnough() {
        if (heapBytes < MIN_HEAP) {
            throw new ServerStartException(
                    "the heap may grow to " + heapBytes / MIB + " MiB, and a member needs at least " + MIN_HEAP / MIB
                            + "; raise PHAROS_HEAP, or leave it out: the default fits the machine");
        }
    }

    /** The key index and the leases. Changing all keys at once creates a second index beside the old one. */
    public long keyBytes() {
        return heapBytes / 4;
    }

    /** Old indexes, for clients that read long ranges in pages. */
    long oldIndexBytes() {
        return heapBytes / 16;
    }

    /** Proposals that are not applied yet. */
    long pendingProposalBytes() {
        return Math.max(8 * MIB, heapBytes / 5);
    }

    public Flow raftFlow() {
        long uncommitted = pendingProposalBytes();
        long inflight = Math.max(8 * MIB, heapBytes / 16);
        long applying = Math.max(4 * MIB, heapBytes / 32);
        long unapplied = Math.max(8 * MIB, heapBytes / 10);
        return new Flow(MIB / 2, 512, inflight, uncommitted, applying, unapplied);
    }

    /** Log bytes after which a snapshot is taken, even if there are only a few entries. */
    public long snapshotEveryBytes() {
        return Math.max(8 * MIB, heapBytes / 12);
    }

    long recentEventBytes() {
        return Math.max(4 * MIB, heapBytes / 12);
    }

    /** Responses of the v2 API that clients haven't read yet. */
    public long v2ResponseBytes() {
        return Math.max(16 * MIB, heapBytes / 8);
    }

    /** Open calls with their requests, watchers and responses. One tenant gets about a third of the heap. */
    long callBytes() {
        return heapBytes / 32 * 17;
    }

    /** Incomplete requests on all client connections together. */
    long incompleteRequestBytes() {
        return Math.max(16 * MIB, heapBytes / 6);
    }

    /** Incomplete messages on all peer connections together. */
    long incompleteMessageBytes() {
        return Math.max(16 * MIB, heapBytes / 12);
    }

    /** One message of another member. */
    long memberMessageBytes() {
        return heapBytes / 8;
    }

    BackendOptions backend() {
        return BackendOptions.defaults();
    }

    /** The memory for responses of the console that browsers haven't read yet; enough for two of the largest pages. */
    public long consoleResponseBytes() {
        return Math.max(16L << 20, heapBytes / 32);
    }
}
