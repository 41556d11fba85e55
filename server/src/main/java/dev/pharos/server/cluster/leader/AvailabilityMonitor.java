package dev.pharos.server.cluster.leader;

import static dev.pharos.wire.internal.DetachedFutures.repeat;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Detects that this member cannot serve its clients (ADR 48). It checks once per election timeout, and reports a
 * problem at each check from the third one in a row on. An ordinary election therefore causes no report.
 *
 * <p>A member that has a leader may still fall behind, because its disk hangs or its messages are lost. It cannot
 * always tell from its own log, because it may not learn of new entries. Each check therefore starts a linearizable
 * read, and the member counts as stalled while none of these reads completes. Owned by the timer thread.
 */
public final class AvailabilityMonitor {
    private static final int CHECKS_BEFORE_REPORT = 3;
    private static final System.Logger LOG = System.getLogger(AvailabilityMonitor.class.getName());

    private final LongSupplier leader;
    private final Supplier<CompletionStage<?>> read;

    /** The reads that were started under the current leader since one last completed. Reset on any thread. */
    private final AtomicInteger unansweredReads = new AtomicInteger();

    private int checksWithoutLeader;
    private long lastLeader;
    private boolean wasStalled;

    /** Ends the calls that require a leader, so that they continue on another member. */
    public interface Listener {
        void leaderLost();

        void stalled();
    }

    /**
     * Creates the monitor.
     *
     * @param leader returns the ID of the leader, or 0
     * @param read completes when this member has applied everything that was committed before the call
     */
    public AvailabilityMonitor(LongSupplier leader, Supplier<CompletionStage<?>> read) {
        this.leader = leader;
        this.read = read;
    }

    public void start(ScheduledExecutorService timer, Duration electionTimeout, Listener listener) {
        long nanos = electionTimeout.toNanos();
        repeat(timer, () -> check(listener), nanos, nanos, TimeUnit.NANOSECONDS);
    }

    /** Returns whether the member has a leader but does not apply that leader's entries. Thread-safe. */
    public boolean isStalled() {
        return unansweredReads.get() > CHECKS_BEFORE_REPORT;
    }

    void check(Listener listener) {
        long current = leader.getAsLong();
        if (current != lastLeader) {
            lastLeader = current;
            unansweredReads.set(0);
        }
        checksWithoutLeader = current == 0 ? checksWithoutLeader + 1 : 0;
        if (current != 0) {
            unansweredReads.incrementAndGet();
            read.get().thenRun(() -> unansweredReads.set(0));
        }
        boolean isStalled = isStalled();
        logChange(isStalled);
        if (isStalled) {
            listener.stalled();
        } else if (checksWithoutLeader >= CHECKS_BEFORE_REPORT) {
            listener.leaderLost();
        }
    }

    private void logChange(boolean isStalled) {
        if (isStalled && !wasStalled) {
            LOG.log(
                    Level.WARNING,
                    "this member cannot keep up with the leader,"
                            + " and ends the calls that require a leader; check its disk and its network");
        } else if (wasStalled && !isStalled) {
            LOG.log(Level.INFO, "this member accepts calls again");
        }
        wasStalled = isStalled;
    }
}
