package dev.pharos.raft.statemachine;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.Payload;
import java.util.List;

/**
 * Observes commands as they are appended to this member's log. They are not durable yet, and may never be committed, so
 * nothing that the state machine computes may depend on them. The raft loop calls the methods, so they must return
 * quickly.
 */
public interface AppendListener {
    AppendListener NONE = new AppendListener() {};

    /**
     * Returns the command that is proposed in place of this one. A forwarded proposal reaches this method on both
     * members. On the leader, the calls are in the order of the log, but the proposal may still be rejected.
     */
    default Payload beforeAppend(Payload command) {
        return command;
    }

    /**
     * Called at the end of each iteration of the raft loop.
     *
     * @param entries the new entries, which replace all entries with the same or a higher index; often none
     * @param appliedIndex an index that the state machine has applied
     */
    default void afterAppend(List<Entry> entries, long appliedIndex) {}
}
