package dev.pharos.server.observation.health;

import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The state of a member, for the health pages. Called on event loops, so no method may block. Thread-safe.
 *
 * <p>A failed read completes with the exception that a client would get; the page shows the description of its status,
 * or else its message. Every read must complete, if necessary by its own timeout.
 */
public interface MemberHealthSource {
    boolean hasLeader();

    boolean isLearner();

    /** The names of all raised alarms in the cluster, such as {@code NOSPACE}. */
    Set<String> alarms();

    /** A linearizable read of any key, which needs the leader. */
    CompletionStage<?> linearizableRead();

    /** A serializable read of any key, from this member alone. */
    CompletionStage<?> serializableRead();

    String serverVersion();

    /** The cluster version, or {@code not_decided} before the members have agreed on one. */
    String clusterVersion();

    /** The storage version, or {@code unknown}. */
    String storageVersion();
}
