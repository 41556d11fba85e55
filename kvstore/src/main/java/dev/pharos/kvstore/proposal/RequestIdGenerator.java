package dev.pharos.kvstore.proposal;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates request ids that are unique in the cluster, also across restarts (etcd: idutil.Generator). An id consists
 * of 16 bits of the member id, 40 bits of the start time in milliseconds, and 8 bits of a counter. The counter may
 * overflow into the time bits, because the clock advances at least as fast.
 */
public final class RequestIdGenerator {
    private static final int MEMBER_SHIFT = 48;
    private static final int COUNTER_BITS = 8;
    private static final long TIME_MASK = (1L << 40) - 1;

    private final AtomicLong next;

    public RequestIdGenerator(long memberId, long unixMillis) {
        long time = (unixMillis & TIME_MASK) << COUNTER_BITS;
        this.next = new AtomicLong((memberId << MEMBER_SHIFT) | time);
    }

    public long nextId() {
        return next.incrementAndGet();
    }

    /** Returns an id that is positive as a signed number. */
    public long nextPositiveId() {
        long id;
        do {
            id = nextId() & Long.MAX_VALUE;
        } while (id == 0);
        return id;
    }

    /** Returns whether an id is one of this member, unless another member's id ends with the same 16 bits. */
    public static boolean isOf(long memberId, long requestId) {
        return (requestId ^ (memberId << MEMBER_SHIFT)) >>> MEMBER_SHIFT == 0;
    }
}
