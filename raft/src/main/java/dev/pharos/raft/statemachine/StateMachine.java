package dev.pharos.raft.statemachine;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.Snapshot;

/**
 * The replicated state machine, which the user of the library implements. While the member starts, the starting thread
 * calls {@link #recovered()} and, if necessary, {@link #restore}. After that, all methods are called on the apply
 * thread: one at a time, each after the one before, but on any of the member's threads. Entries arrive in the order of
 * the log, and each entry after the position that {@link #recovered()} returned arrives exactly once.
 *
 * <p>All members must reach the same state, so the effect of a method may depend only on the entries. An exception
 * stops the member. If a command can't be executed, return this as a result and don't throw.
 *
 * @param <R> the result of a command, for the caller that proposed it
 */
public interface StateMachine<R> {
    /** Returns the applied state after a start. Called before all other methods. */
    AppliedState recovered();

    /**
     * Applies a command. If the payload shows that it comes from a proposal, the state machine must complete
     * {@code results}. The payload is empty for the first entry of a leader.
     */
    void apply(Entry entry, ProposalResults<R> results);

    /**
     * Called after all entries of a batch were applied. A state machine that collects their effects, to publish them
     * with one write, does so now and then completes the results that it held back.
     */
    default void batchApplied(ProposalResults<R> results) {}

    /** Returns whether the state machine accepts a change that the protocol allows. */
    default ChangeVerdict validateChange(Entry entry, MembershipChange change) {
        return ChangeVerdict.ACCEPTED;
    }

    /**
     * Called when a membership change was applied, was vetoed by {@link #validateChange}, or was invalid.
     *
     * @param membership the membership after the entry, whether it has changed or not
     */
    void applyMembership(Entry entry, Membership membership, ProposalResults<R> results);

    /**
     * Freezes the current state, which is the one after {@code at}. This must be quick, because it blocks the apply
     * thread.
     */
    SnapshotImage capture(EntryId at, Membership membership);

    /**
     * Returns whether a new member must start from a snapshot, because it may run another implementation that would
     * reach a different state by applying the log. The node asks at startup and after each membership change.
     */
    default boolean requiresSnapshotForNewMembers() {
        return false;
    }

    /** Replaces the whole state with a snapshot. */
    void restore(Snapshot snapshot);

    /** The position up to which a state machine has applied the log, and the membership there. */
    record AppliedState(EntryId applied, Membership membership) {
        public static final AppliedState NOTHING = new AppliedState(EntryId.ZERO, Membership.EMPTY);
    }

    /** The decision of a state machine about a membership change. It must be the same on every member. */
    enum ChangeVerdict {
        ACCEPTED,
        /** The entry changes nothing. */
        VETOED
    }
}
