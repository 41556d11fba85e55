package dev.pharos.recipes.election;

/** Does the work of the leader for a {@link LeaderSelector}. */
@FunctionalInterface
public interface LeaderSelectorListener {
    /**
     * Called when the selector has become the leader. The leadership ends when this method returns or throws, so return
     * only when the application should stop leading.
     *
     * <p>If the leadership is lost or the selector is closed, the thread is interrupted. Stop the work and return.
     *
     * @param leadership provides the guard for writes
     * @throws Exception if the work fails. The exception is logged, and the leadership ends
     */
    void takeLeadership(Leadership leadership) throws Exception;
}
