package dev.pharos.discovery.health.probe;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A probe to which the application reports its own health. Use it for conditions that cannot be checked from outside,
 * such as whether a message consumer makes progress or a cache is filled. Consul calls this a TTL check.
 *
 * <p>The probe fails until the first report. This class is thread-safe, and reports are cheap.
 */
public final class SelfReportProbe implements Probe {
    private final long ttlNanos;
    private final LongSupplier clock;

    @GuardedBy("this")
    private ProbeResult latest = ProbeResult.failing("no report received yet");

    @GuardedBy("this")
    private long reportedNanos;

    @GuardedBy("this")
    private boolean isExpired;

    @GuardedBy("this")
    private Runnable onChange = () -> {};

    SelfReportProbe(Duration ttl, LongSupplier clock) {
        if (ttl.isNegative() || ttl.isZero()) {
            throw new IllegalArgumentException("the TTL must be positive: " + ttl);
        }
        this.ttlNanos = ttl.toNanos();
        this.clock = clock;
        this.reportedNanos = clock.getAsLong();
    }

    /** Creates a probe that fails if there is no report for longer than this time. */
    public static SelfReportProbe withTtl(Duration time) {
        return new SelfReportProbe(time, System::nanoTime);
    }

    /** Creates a probe for which the last report never expires. */
    public static SelfReportProbe withoutTtl() {
        return withTtl(Duration.ofNanos(Long.MAX_VALUE));
    }

    public void passing() {
        report(ProbeResult.passing());
    }

    public void degraded(String reason) {
        report(ProbeResult.degraded(reason));
    }

    public void failing(String reason) {
        report(ProbeResult.failing(reason));
    }

    private void report(ProbeResult probeResult) {
        Runnable listener;
        synchronized (this) {
            boolean isChange = isExpired || probeResult.health() != latest.health();
            latest = probeResult;
            reportedNanos = clock.getAsLong();
            isExpired = false;
            listener = isChange ? onChange : () -> {};
        }
        listener.run();
    }

    /**
     * Returns the latest report, or a failing result if the report has expired. Only the second run that finds the
     * report expired fails, so that the application has time to report again after its process was paused.
     */
    @Override
    public synchronized ProbeResult check() {
        long ageNanos = clock.getAsLong() - reportedNanos;
        if (ageNanos <= ttlNanos) {
            return latest;
        }
        if (!isExpired) {
            isExpired = true;
            return latest;
        }
        return ProbeResult.failing("no report for " + Duration.ofNanos(ageNanos).toSeconds() + " s");
    }

    @Override
    public synchronized void onChange(Runnable action) {
        onChange = action;
    }

    @Override
    public synchronized String toString() {
        return "SelfReportProbe: " + latest;
    }
}
