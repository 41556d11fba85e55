package dev.pharos.server.cluster.leader;

/** A check that the leader runs periodically to find members with different data. */
interface CorruptionCheck {
    /** Runs the check. Blocks while other members compute their answers; throws if the check couldn't be completed. */
    void run() throws InterruptedException;
}
