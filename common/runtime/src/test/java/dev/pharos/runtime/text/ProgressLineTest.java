package dev.pharos.runtime.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ProgressLineTest {
    private static final String ERASE_LINE = "\r\u001b[K";

    private final StringBuilder terminal = new StringBuilder();
    private long nanoTime;

    private ProgressLine progressLine() {
        return ProgressLine.on(terminal::append, () -> nanoTime);
    }

    private void advanceTime(long millis) {
        nanoTime += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Test
    void a_long_operation_is_shown_at_intervals_and_erased_at_the_end() {
        ProgressLine progress = progressLine();
        advanceTime(1000);
        progress.showPercentage("writing", 1, 4);
        advanceTime(50);
        progress.showPercentage("writing", 2, 4);
        advanceTime(50);
        progress.showPercentage("writing", 3, 4);
        progress.clear();
        progress.clear();
        assertThat(terminal).hasToString(ERASE_LINE + "writing: 25%" + ERASE_LINE + "writing: 75%" + ERASE_LINE);
    }

    @Test
    void a_quick_operation_is_not_shown() {
        ProgressLine progress = progressLine();
        advanceTime(999);
        progress.show("1 of 4");
        progress.clear();
        assertThat(terminal).isEmpty();
    }
}
