package dev.pharos.server.cluster.leader;

import static dev.pharos.wire.internal.DetachedFutures.repeat;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Detects that the cluster has no leader. It checks once per election timeout; from the third check in a row without a
 * leader on, it reports the loss at each check. Owned by the timer thread.
 */
public final class LeaderLossDetector {
    private static final int CHECKS_BEFORE_LOSS = 3;

    private final BooleanSupplier hasLeader;
    private final Runnable onLost;
    private int checksWithoutLeader;

    public LeaderLossDetector(BooleanSupplier hasLeader, Runnable onLost) {
        this.hasLeader = hasLeader;
        this.onLost = onLost;
    }

    public void start(ScheduledExecutorService timer, Duration electionTimeout) {
        long nanos = electionTimeout.toNanos();
        repeat(timer, this::check, nanos, nanos, TimeUnit.NANOSECONDS);
    }

    void check() {
        checksWithoutLeader = hasLeader.getAsBoolean() ? 0 : Math.min(CHECKS_BEFORE_LOSS, checksWithoutLeader + 1);
        if (checksWithoutLeader == CHECKS_BEFORE_LOSS) {
            onLost.run();
        }
    }
}
