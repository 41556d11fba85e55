package dev.pharos.kvstore.operations;

import java.time.Duration;

/** Reports which other members can be reached. Thread-safe. */
public interface PeerReachability {

    /** Returns whether the member has been reachable without interruption for at least this time. */
    boolean isReachableFor(long member, Duration time);

    default boolean isReachable(long member) {
        return isReachableFor(member, Duration.ZERO);
    }
}
