package dev.pharos.recipes.queue;

/**
 * The number of items of a {@link WorkQueue} in each state, all counted at the same revision.
 *
 * @param waiting available to consumers
 * @param claimed claimed by consumers
 * @param delayed available later
 * @param dead dead letters
 */
public record QueueSizes(long waiting, long claimed, long delayed, long dead) {
    /** Returns the number of waiting, claimed and delayed items, which is what the queue's capacity limits. */
    public long unfinished() {
        return waiting + claimed + delayed;
    }
}
