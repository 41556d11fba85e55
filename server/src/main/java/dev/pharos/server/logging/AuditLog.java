package dev.pharos.server.logging;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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
    private static final int MAX_ANONYMOUS_PER_SECOND = 20;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final LogLineQueue queue = new LogLineQueue(MAX_QUEUED_LINES, MAX_QUEUED_CHARS);
    private final LogThrottle lossLog = new LogThrottle();
    private final LongConsumer onLost;
    private final ServerLog log;

    /** Guarded by {@code this}, like the fields below. */
    private long secondStartNanos = System.nanoTime();

    private int anonymousThisSecond;
    private long skippedAnonymous;

    /**
     * Opens the file for appending.
     *
     * @param onLost receives the number of records that were not written
     */
    public AuditLog(Path file, LogRotation rotation, LongConsumer onLost, ServerLog log) throws IOException {
        this.onLost = onLost;
        this.log = log;
        LogSink sink = new ReportingSink(new RotatingFileSink(file, rotation, Clock.systemUTC(), "rw-------"));
        Thread writer = new Thread(
                new LogWriter(queue, List.of(sink), count -> line(Map.of("lost-records", count))), "audit-writer");
        writer.setDaemon(true);
        writer.start();
    }

    /** Queues a record, with the current time in front. */
    public void write(Map<String, Object> record) {
        if (!queue.offer(line(record))) {
            reportLoss(1, "the disk doesn't keep up");
        }
    }

    /**
     * Queues the record of a call without a user, unless there are many: anyone could rotate the history away with
     * them. The next one that is written says how many were skipped.
     */
    public synchronized void writeAnonymous(Map<String, Object> record) {
        long now = System.nanoTime();
        if (now - secondStartNanos >= TimeUnit.SECONDS.toNanos(1)) {
            secondStartNanos = now;
            anonymousThisSecond = 0;
        }
        if (++anonymousThisSecond > MAX_ANONYMOUS_PER_SECOND) {
            skippedAnonymous++;
            return;
        }
        Map<String, Object> counted = new LinkedHashMap<>(record);
        if (skippedAnonymous > 0) {
            counted.put("skipped-anonymous", skippedAnonymous);
            skippedAnonymous = 0;
        }
        write(counted);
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
            log.error("records of the audit log are lost").with("error", reason).write();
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
                reportLoss(
                        IntStream.range(0, length)
                                .filter(at -> bytes[at] == '\n')
                                .count(),
                        failure.toString());
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
