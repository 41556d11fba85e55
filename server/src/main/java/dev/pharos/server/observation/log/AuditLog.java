package dev.pharos.server.observation.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.runtime.budget.TokenBucket;
import dev.pharos.server.observation.log.LogOptions.LogRotation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * The audit log: one JSON object per line, in a file that is rotated. Thread-safe.
 *
 * <p>Requests never wait for it. If the disk doesn't keep up or fails, records are lost; they are counted, and the
 * server's log says so.
 */
public final class AuditLog implements AutoCloseable {
    private static final int MAX_QUEUED_LINES = 65_536;
    private static final long MAX_QUEUED_CHARS = 8L << 20;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /** At this rate, a caller needs twelve days to fill the files that are kept by default. */
    private static final long LIMITED_CHARS_PER_SECOND = 1024;

    private static final long LIMITED_BURST_CHARS = 128 << 10;
    private static final int MAX_LIMITED_USERS = 10_000;

    private final LogLineQueue queue = new LogLineQueue(MAX_QUEUED_LINES, MAX_QUEUED_CHARS);
    private final LogThrottle lossLog = new LogThrottle();
    private final LongConsumer onLost;
    private final ServerLog log;

    /** By user. */
    @GuardedBy("this")
    private final Map<String, Allowance> allowances = new HashMap<>();

    private static final class Allowance {
        private final TokenBucket chars =
                new TokenBucket(LIMITED_BURST_CHARS, 1e9 / LIMITED_CHARS_PER_SECOND, System.nanoTime());
        private long skipped;
    }

    /**
     * Opens the file for appending.
     *
     * @param onLost receives the number of records that were not written
     */
    public AuditLog(Path file, LogRotation rotation, LongConsumer onLost, ServerLog log) throws IOException {
        this.onLost = onLost;
        this.log = log;
        LogSink sink = new ReportingSink(new RotatingFileSink(file, rotation, Clock.systemUTC(), "rw-------"));
        new LogWriter(queue, List.of(sink), count -> line(Map.of("lost-records", count))).start("audit-writer");
    }

    /** Queues a record, with the current time in front. */
    public void write(Map<String, Object> record) {
        offer(line(record));
    }

    /**
     * Queues the record of a call that requires no permission. The rate is limited per user, because a flood of such
     * calls could rotate older records out of the log. The user's next such record says how many were skipped.
     *
     * @param user empty for all anonymous callers
     */
    public synchronized void writeLimited(String user, Map<String, Object> record) {
        boolean hasRoom = allowances.size() < MAX_LIMITED_USERS || allowances.containsKey(user);
        Allowance allowance = allowances.computeIfAbsent(hasRoom ? user : "", first -> new Allowance());
        long now = System.nanoTime();
        if (allowance.chars.available(now) <= 0) {
            allowance.skipped++;
            return;
        }
        Map<String, Object> counted = new LinkedHashMap<>(record);
        if (allowance.skipped > 0) {
            counted.put("skipped", allowance.skipped);
            allowance.skipped = 0;
        }
        String line = line(counted);
        allowance.chars.take(line.length(), now);
        offer(line);
    }

    private void offer(String line) {
        if (!queue.offer(line)) {
            reportLoss(1, "the queue is full because the disk is too slow");
        }
    }

    private static String line(Map<String, Object> record) {
        Map<String, Object> timed = new LinkedHashMap<>();
        timed.put("ts", Instant.now().truncatedTo(ChronoUnit.MICROS));
        timed.putAll(record);
        StringBuilder line = new StringBuilder();
        JsonText.appendValue(line, timed);
        return line.toString();
    }

    private void reportLoss(long records, String reason) {
        onLost.accept(records);
        if (lossLog.eventsToLog() > 0) {
            log.error("dropped audit log records").with("error", reason).write();
        }
    }

    @Override
    public void close() {
        queue.close();
        queue.awaitWritten(CLOSE_TIMEOUT.toNanos());
    }

    private final class ReportingSink implements LogSink {
        private final LogSink file;

        ReportingSink(LogSink file) {
            this.file = file;
        }

        @Override
        public void write(byte[] bytes, int length) {
            try {
                file.write(bytes, length);
            } catch (IOException failure) {
                long lines = IntStream.range(0, length)
                        .filter(at -> bytes[at] == '\n')
                        .count();
                reportLoss(lines, failure.toString());
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
