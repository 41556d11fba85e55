package dev.pharos.raft.core;

import java.util.random.RandomGenerator;

/** Counts the ticks since a leader was last heard from, and determines the randomized time of the next campaign. */
final class ElectionTimer {
    /** Enough time for an election between the turns of two members. */
    private static final int TICKS_PER_TURN = 3;

    private final int electionTicks;
    private final RandomGenerator random;
    private int elapsed;
    private int timeout;

    /** Replaces the timeout, if it is earlier, while the leader is presumed dead. */
    private int shortenedTimeout = Integer.MAX_VALUE;

    /** For this many more ticks, a campaign that has no result is repeated after {@link #retryTicks}. */
    private int fastRetryTicksLeft;

    private int retryTicks;

    ElectionTimer(int electionTicks, RandomGenerator random) {
        this.electionTicks = electionTicks;
        this.random = random;
        restart();
    }

    void elapse(int ticks) {
        elapsed = (int) Math.min(Integer.MAX_VALUE, (long) elapsed + ticks);
        fastRetryTicksLeft = Math.max(0, fastRetryTicksLeft - ticks);
    }

    /** Restarts with a new random timeout, so that members rarely campaign at the same time (Raft 5.2). */
    void restart() {
        elapsed = 0;
        shortenedTimeout = Integer.MAX_VALUE;
        timeout = electionTicks + random.nextInt(electionTicks);
    }

    /**
     * Shortens the election timeout until a leader is heard from again. Members don't vote before a full election
     * timeout, so that is the earliest useful time, plus a tick for members that heard from the leader last. From then
     * on, the members campaign one after the other.
     *
     * @param turn how many members campaign before this one
     */
    void shortenTimeout(int turn) {
        shortenedTimeout = electionTicks + 1 + turn * TICKS_PER_TURN;
    }

    /**
     * Enables a short timeout because the leader is gone. The short timeout applies for longer than one election
     * timeout, because members that have not detected the failure still wait that long.
     *
     * @param turn makes the timeouts of the members differ
     */
    void startFastRetries(int turn) {
        fastRetryTicksLeft = 2 * electionTicks;
        retryTicks = TICKS_PER_TURN + turn;
    }

    /** Called for each real vote of this member. Real votes wait for disk writes, and an early retry discards them. */
    void backOff() {
        retryTicks = Math.min(2 * retryTicks, 2 * electionTicks);
    }

    /** Restarts with the same timeout, because a leader was heard from. */
    void heardLeader() {
        elapsed = 0;
        fastRetryTicksLeft = 0;
        shortenedTimeout = Integer.MAX_VALUE;
    }

    boolean isTimeToCampaign() {
        return elapsed >= Math.min(timeout, shortenedTimeout) || (fastRetryTicksLeft > 0 && elapsed >= retryTicks);
    }

    boolean isElectionTimeoutOver() {
        return elapsed >= electionTicks;
    }
}
