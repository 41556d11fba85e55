package dev.pharos.kvstore.watch.protocol;

import dev.pharos.wire.internal.budget.FairBudget;
import dev.pharos.wire.internal.budget.FairBudget.Account;

/**
 * The options of a watch stream.
 *
 * @param memory is charged for the watchers; those that it has no room for are rejected
 */
public record WatchStreamOptions(LeaderRequirement leaderRequirement, Account memory) {
    /** The default settings. */
    public static WatchStreamOptions defaults() {
        return new WatchStreamOptions(LeaderRequirement.NOT_NEEDED, FairBudget.unlimited());
    }

    /** Whether the stream ends when the member loses its leader (etcd: header {@code hasleader}). */
    public enum LeaderRequirement {
        NEEDED,
        NOT_NEEDED
    }
}
