package dev.pharos.raft.core;

import dev.pharos.raft.log.RaftLog;

/**
 * Detects a stalled disk or state machine: it counts the ticks during which they had work and finished none of it. A
 * slow component that makes progress is never considered stalled. Ticks that pass while the whole process is paused
 * count as one, because they say nothing about the disk.
 */
final class StallDetector {
    private final RaftLog log;
    private final int electionTicks;
    private int diskTicks;
    private int applyTicks;

    StallDetector(RaftLog log, int electionTicks) {
        this.log = log;
        this.electionTicks = electionTicks;
    }

    void timePassed() {
        diskTicks = log.persistence().isClean() ? 0 : diskTicks + 1;
        applyTicks = log.isApplying() ? applyTicks + 1 : 0;
    }

    void diskAnswered() {
        diskTicks = 0;
    }

    void applied() {
        applyTicks = 0;
    }

    boolean isDiskStalled() {
        return diskTicks >= electionTicks;
    }

    boolean isApplyStalled() {
        return applyTicks >= electionTicks;
    }

    /**
     * Returns for how many ticks another member would have been a better leader. Either the other members commit
     * entries that this member has not persisted, or the state machine is stalled. A stalled state machine counts half,
     * because a single command may take long on every member.
     */
    int stalledTicks() {
        boolean othersCommit = log.committed() > log.persistence().persistedIndex();
        return Math.max(othersCommit ? diskTicks : 0, applyTicks / 2);
    }
}
