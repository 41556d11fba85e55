package dev.pharos.runtime.text;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Shows the progress of a long operation on one line of a terminal, which is overwritten and finally erased. Operations
 * that are done within a second show nothing. Not thread-safe.
 */
public final class ProgressLine {
    private static final long FIRST_DELAY_NANOS = 1_000_000_000;
    private static final long INTERVAL_NANOS = 100_000_000;
    private static final int PERCENT = 100;
    private static final String ERASE_LINE = "\r\u001b[K";

    private final Consumer<String> terminal;
    private final LongSupplier nanoClock;
    private long nextUpdateAt;
    private boolean isShown;

    private ProgressLine(Consumer<String> terminal, LongSupplier nanoClock) {
        this.terminal = terminal;
        this.nanoClock = nanoClock;
        this.nextUpdateAt = nanoClock.getAsLong() + FIRST_DELAY_NANOS;
    }

    /**
     * Shows progress on a terminal.
     *
     * @param terminal writes text at once, without a buffer
     */
    public static ProgressLine on(Consumer<String> terminal, LongSupplier nanoClock) {
        return new ProgressLine(terminal, nanoClock);
    }

    /** Shows nothing, because standard error is not a terminal. Its clock never reaches the first update. */
    public static ProgressLine disabled() {
        return new ProgressLine(text -> {}, () -> 0);
    }

    /** Replaces the text, unless the last update was a moment ago. */
    public void show(String text) {
        if (nanoClock.getAsLong() - nextUpdateAt >= 0) {
            nextUpdateAt = nanoClock.getAsLong() + INTERVAL_NANOS;
            isShown = true;
            terminal.accept(ERASE_LINE + text);
        }
    }

    /** Shows a percentage, such as {@code writing: 25%}. */
    public void showPercentage(String operation, long done, long total) {
        long percent = total <= 0 ? PERCENT : Math.min(PERCENT, done * PERCENT / total);
        show(operation + ": " + percent + "%");
    }

    /** Erases the line. To be called before anything else is written, and at the end of the operation. */
    public void clear() {
        if (isShown) {
            isShown = false;
            terminal.accept(ERASE_LINE);
        }
    }
}
