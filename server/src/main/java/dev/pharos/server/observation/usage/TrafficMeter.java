package dev.pharos.server.observation.usage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The traffic of this member in the last minute and the last hour. Each of them consists of twelve periods and the
 * current one, so it is up to a twelfth longer than its name says. Thread-safe.
 */
public final class TrafficMeter {
    private static final int PERIODS = 12;
    private static final int MAX_NAMES = 512;
    private static final int NAMES_OF_PAST_PERIODS = 64;

    /** A time span that ends now. */
    public enum Window {
        MINUTE(Duration.ofMinutes(1)),
        HOUR(Duration.ofHours(1));

        private final long periodNanos;

        Window(Duration length) {
            this.periodNanos = length.toNanos() / PERIODS;
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Threads use different stripes to avoid contention. */
    private final Stripe[] stripes = Stream.generate(Stripe::new)
            .limit(Math.min(16, 2 * Runtime.getRuntime().availableProcessors()))
            .toArray(Stripe[]::new);

    @GuardedBy("this")
    private final Periods minute;

    @GuardedBy("this")
    private final Periods hour;

    private final Runnable onRejection;

    /** @param onRejection counts a rejected call for the metrics */
    public TrafficMeter(long nowNanos, Runnable onRejection) {
        this.onRejection = onRejection;
        this.minute = new Periods(Window.MINUTE, nowNanos);
        this.hour = new Periods(Window.HOUR, nowNanos);
    }

    /** Lets the caller add to the current period. It must be quick, and must not keep the table. */
    public void count(Consumer<UsageTable> counting) {
        stripes[(int) (Thread.currentThread().getId() % stripes.length)].count(counting);
    }

    public void onRejection() {
        onRejection.run();
    }

    /** Ends the periods that are over. Call it about once a second. */
    public synchronized void advance(long nowNanos) {
        if (minute.isOver(nowNanos)) {
            collect();
            minute.advance(nowNanos);
            hour.advance(nowNanos);
        }
    }

    @GuardedBy("this")
    private void collect() {
        for (Stripe stripe : stripes) {
            UsageTable counted = stripe.take();
            minute.current.addAll(counted);
            hour.current.addAll(counted);
        }
    }

    /** Returns a new table with the traffic of a window. */
    public synchronized UsageTable sum(Window window) {
        collect();
        Periods periods = window == Window.MINUTE ? minute : hour;
        UsageTable sum = new UsageTable(4 * MAX_NAMES);
        sum.addAll(periods.current);
        periods.past.forEach(sum::addAll);
        return sum;
    }

    /** What some threads have counted since the last collection. */
    private static final class Stripe {
        @GuardedBy("this")
        private UsageTable table = new UsageTable(MAX_NAMES);

        synchronized void count(Consumer<UsageTable> counting) {
            counting.accept(table);
        }

        synchronized UsageTable take() {
            UsageTable taken = table;
            table = new UsageTable(MAX_NAMES);
            return taken;
        }
    }

    /** The periods of one window. */
    private static final class Periods {
        final Window window;
        final Deque<UsageTable> past = new ArrayDeque<>();
        UsageTable current = new UsageTable(MAX_NAMES);
        long startNanos;

        Periods(Window window, long nowNanos) {
            this.window = window;
            this.startNanos = nowNanos;
        }

        boolean isOver(long nowNanos) {
            return nowNanos - startNanos >= window.periodNanos;
        }

        void advance(long nowNanos) {
            for (; isOver(nowNanos); startNanos += window.periodNanos) {
                past.add(current.heaviest(NAMES_OF_PAST_PERIODS));
                current = new UsageTable(MAX_NAMES);
                if (past.size() > PERIODS) {
                    past.remove();
                }
            }
        }
    }
}
