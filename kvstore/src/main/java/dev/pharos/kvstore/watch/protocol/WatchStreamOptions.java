package dev.pharos.kvstore.watch.protocol;

import dev.pharos.formats.internal.Quota;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.value.Bytes;
import java.util.List;
import java.util.function.Function;

/**
 * The options of a watch stream.
 *
 * @param memory is charged for the watchers; those that it has no room for are rejected
 * @param address of the client; empty for a stream inside the server
 * @param quotas returns those that limit a watch which starts at a key
 */
public record WatchStreamOptions(
        LeaderRequirement leaderRequirement, Account memory, String address, Function<Bytes, List<Quota>> quotas) {
    public WatchStreamOptions(LeaderRequirement leaderRequirement, Account memory) {
        this(leaderRequirement, memory, "", key -> List.of());
    }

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
