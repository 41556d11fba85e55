package dev.pharos.client.metrics;

/**
 * The metrics of the recipes that use a client. Each is reported with the name of its lock, election, queue or topic.
 */
public enum RecipeMeter {
    /** The time until a lock or a permit was acquired. */
    LOCK_WAIT("lock.wait", Type.TIMER),
    /** The time for which a lock or a permit was held. */
    LOCK_HOLD("lock.hold", Type.TIMER),
    /** Attempts that gave up because the lock was taken. */
    LOCK_TIMEOUTS("lock.timeouts", Type.COUNTER),
    /** Locks that were lost while they were held. */
    LOCK_LOSSES("lock.losses", Type.COUNTER),
    /** 1 while this process leads the election, and otherwise 0. */
    LEADER("election.leader", Type.UP_DOWN_COUNTER),
    /** Leaderships that were lost. */
    LEADERSHIP_LOSSES("election.losses", Type.COUNTER),
    /** The waiting, claimed and delayed items of the whole queue. */
    QUEUE_DEPTH("queue.depth", Type.GAUGE),
    /** The dead letters of the whole queue. */
    QUEUE_DEAD_LETTERS("queue.dead.letters", Type.GAUGE),
    /** Failed attempts to process an item. */
    QUEUE_FAILURES("queue.failures", Type.COUNTER),
    /** Exceptions of a topic's listeners. */
    TOPIC_FAILURES("topic.failures", Type.COUNTER);

    /** What a reported value means. */
    public enum Type {
        /** A duration in nanoseconds. */
        TIMER,
        /** An increase. */
        COUNTER,
        /** An increase or a decrease. */
        UP_DOWN_COUNTER,
        /** The current value. */
        GAUGE
    }

    private final String metricName;
    private final Type type;

    RecipeMeter(String suffix, Type type) {
        this.metricName = "pharos." + suffix;
        this.type = type;
    }

    /** Returns the name in metrics registries. */
    public String metricName() {
        return metricName;
    }

    public Type type() {
        return type;
    }
}
