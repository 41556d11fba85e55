package dev.pharos.testkit.network;

/**
 * The network condition from one member to another one.
 *
 * @param maxDelayMillis the maximum delay of data; the minimum is half of it
 * @param rejectedPercent how many of the new connections are refused
 */
public record LinkCondition(Passage passage, int maxDelayMillis, int rejectedPercent) {
    public static final LinkCondition FAIR = new LinkCondition(Passage.FREE, 0, 0);

    /** Holds all data back without an error. As with TCP, the data arrives after the condition has ended. */
    public static final LinkCondition HOLE = new LinkCondition(Passage.HELD, 0, 0);

    /** Also refuses new connections. The caller must reset the existing ones. */
    public static final LinkCondition CUT = new LinkCondition(Passage.HELD, 0, 100);

    /** Whether data gets through. */
    public enum Passage {
        FREE,
        HELD
    }

    public static LinkCondition slow(int maxDelayMillis) {
        return new LinkCondition(Passage.FREE, maxDelayMillis, 0);
    }

    public static LinkCondition unwelcoming(int rejectedPercent) {
        return new LinkCondition(Passage.FREE, 0, rejectedPercent);
    }
}
