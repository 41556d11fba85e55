package dev.pharos.recipes.election;

/**
 * A listener of a {@link LeaderLatch}. Its methods are called on callback threads, one call at a time. They should
 * return quickly, because each call delays the next.
 */
public interface LeaderLatchListener {
    /** Called when the latch has become the leader. The leadership may already be lost again at this point. */
    void isLeader();

    /** Called when the latch is no longer the leader. */
    void notLeader();
}
