package dev.pharos.server.hostile;

import java.time.Duration;
import java.util.List;

/** How a client was served for a while: the number of responses, the failures and the latencies. */
public record ServiceQuality(int answers, List<String> failures, Duration median, Duration p99, Duration longest) {
    private static final int SHOWN_FAILURES = 5;

    public static ServiceQuality of(List<Long> nanos, List<String> failures) {
        long[] sorted = nanos.stream().mapToLong(Long::longValue).sorted().toArray();
        return new ServiceQuality(
                sorted.length, List.copyOf(failures), at(sorted, 0.5), at(sorted, 0.99), at(sorted, 1));
    }

    private static Duration at(long[] sorted, double part) {
        return sorted.length == 0
                ? Duration.ZERO
                : Duration.ofNanos(sorted[(int) Math.min(sorted.length - 1L, (long) (part * sorted.length))]);
    }

    @Override
    public String toString() {
        return answers + " answers, median " + millis(median) + ", p99 " + millis(p99) + ", longest " + millis(longest)
                + ", " + failures.size() + " failures "
                + failures.stream().limit(SHOWN_FAILURES).toList();
    }

    private static String millis(Duration time) {
        return "%.1f ms".formatted(time.toNanos() / 1e6);
    }
}
