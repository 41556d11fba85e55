package dev.pharos.raft.model;

/**
 * The protocol options of a member. Start from {@link #defaults()}; each {@code with} method returns a changed copy.
 */
public record RaftOptions(Timing timing, Flow flow, Reads reads) {
    private static final long MIB = 1 << 20;

    /**
     * Timeouts in ticks, the only clock of the protocol. A follower campaigns after {@code electionTicks} to twice as
     * many.
     */
    public record Timing(int electionTicks, int heartbeatTicks, PreVote preVote) {
        public Timing {
            require(heartbeatTicks > 0, "heartbeatTicks must be positive");
            require(electionTicks > heartbeatTicks, "electionTicks must be larger than heartbeatTicks");
        }
    }

    /** Whether a member asks if it could win before it increases its term. */
    public enum PreVote {
        ON,
        OFF
    }

    /**
     * Limits for data in progress: the bytes of one append, the appends and bytes that one follower hasn't answered
     * yet, the proposed bytes that aren't committed, the bytes that the state machine is applying, and the committed
     * but unapplied bytes at which a follower accepts no more entries. A single entry or message may exceed each limit;
     * otherwise a large one could never be sent.
     */
    public record Flow(
            long maxMessageBytes,
            int maxInflightMessages,
            long maxInflightBytes,
            long maxUncommittedBytes,
            long maxApplyingBytes,
            long maxUnappliedBytes) {
        public Flow {
            require(maxMessageBytes > 0, "maxMessageBytes must be positive");
            require(maxInflightMessages > 0, "maxInflightMessages must be positive");
            require(maxInflightBytes >= maxMessageBytes, "maxInflightBytes must be at least maxMessageBytes");
            require(maxUncommittedBytes > 0, "maxUncommittedBytes must be positive");
            require(maxApplyingBytes > 0, "maxApplyingBytes must be positive");
            require(maxUnappliedBytes > 0, "maxUnappliedBytes must be positive");
        }
    }

    /** How reads are confirmed, and how many may wait. */
    public record Reads(ReadMode mode, int leaseMarginTicks, int maxPending) {
        public Reads {
            require(leaseMarginTicks > 0, "leaseMarginTicks must be positive, because time is measured in whole ticks");
            require(maxPending > 0, "maxPending must be positive");
        }
    }

    public RaftOptions {
        require(
                reads.leaseMarginTicks() < timing.electionTicks(),
                "leaseMarginTicks must be smaller than electionTicks");
    }

    /**
     * Returns etcd's timing with ticks of 100 ms, its message size and its window. The other limits suit a heap of 1
     * GiB.
     */
    public static RaftOptions defaults() {
        return new RaftOptions(
                new Timing(10, 1, PreVote.ON),
                new Flow(MIB / 2, 512, 64 * MIB, 256 * MIB, 64 * MIB, 128 * MIB),
                new Reads(ReadMode.QUORUM, 2, 4096));
    }

    public RaftOptions with(Timing changed) {
        return new RaftOptions(changed, flow, reads);
    }

    public RaftOptions with(Flow changed) {
        return new RaftOptions(timing, changed, reads);
    }

    public RaftOptions with(Reads changed) {
        return new RaftOptions(timing, flow, changed);
    }

    private static void require(boolean holds, String rule) {
        if (!holds) {
            throw new IllegalArgumentException(rule);
        }
    }
}
