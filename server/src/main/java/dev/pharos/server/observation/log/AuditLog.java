package dev.pharos.server.observation.log;

import com.google.common.base.Ascii;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.runtime.budget.TokenBucket;
import dev.pharos.runtime.process.LogThrottle;
import dev.pharos.runtime.text.JsonText;
import dev.pharos.server.observation.log.LogOptions.LogRotation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * The audit log: one JSON object per line, in a file that is rotated. A busy member replaces those files within
 * minutes, so logins and administration are also written to a second file with its own rotation. Thread-safe.
 *
 * <p>Requests never wait for it. If the disk doesn't keep up or fails, records are lost; they are counted, and the
 * server's log says so.
 */
public final class AuditLog implements AutoCloseable {
    private static final int MAX_QUEUED_LINES = 65_536;
    private static final long MAX_QUEUED_CHARS = 8L << 20;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /** Only a request with many keys, or with long ones, has a longer record. */
    private static final int SHORT_RECORD_CHARS = 1024;

    private static final int SHORTENED_KEY_CHARS = 128;

    /** The records whose rate is limited for each user, because they could rotate older records out of the log. */
    private enum Kind {
        /** Calls that are rejected or need no permission. A user needs twelve days to fill the default files. */
        UNPRIVILEGED(128 << 10, 1 << 10),
        /** Logins, successful or not, and snapshots. Other calls of the user must not make them disappear. */
        ACCESS(128 << 10, 1 << 10),

        /** Permitted writes that have changed nothing, which need no room in the store. */
        NO_EFFECT(4 << 20, 8 << 10),

        /** Long records. Beyond the limit, they are shortened. */
        LONG(4 << 20, 8 << 10),
        /** Permitted reads, which no quota limits. This is enough for about 250 per second. */
        READ(16 << 20, 64 << 10);

        final int burstChars;
        final int charsPerSecond;

        Kind(int burstChars, int charsPerSecond) {
            this.burstChars = burstChars;
            this.charsPerSecond = charsPerSecond;
        }
    }

    private record AllowanceId(String user, Kind kind) {}

    private static final int MAX_ALLOWANCES = 30_000;

    private final LogLineQueue queue;
    private final LogLineQueue adminQueue;
    private final LogThrottle lossLog = new LogThrottle();
    private final LongConsumer onLost;
    private final ServerLog log;

    @GuardedBy("this")
    private final Map<AllowanceId, Allowance> allowances = new HashMap<>();

    /** The characters that one user may add for one kind of record. */
    private static final class Allowance {
        @GuardedBy("this")
        private final TokenBucket chars;

        @GuardedBy("this")
        private long skipped;

        Allowance(Kind kind) {
            this.chars = new TokenBucket(kind.burstChars, 1e9 / kind.charsPerSecond, System.nanoTime());
        }

        @GuardedBy("this")
        boolean isUsedUp() {
            return chars.available(System.nanoTime()) <= 0;
        }
    }

    /**
     * Opens the file for appending.
     *
     * @param onLost receives the number of records that were not written
     */
    public AuditLog(Path file, LogRotation rotation, LongConsumer onLost, ServerLog log) throws IOException {
        this.onLost = onLost;
        this.log = log;
        RotatingFileSink all = new RotatingFileSink(file, rotation, Clock.systemUTC(), "rw-------");
        try {
            this.adminQueue = startWriter(
                    new RotatingFileSink(adminFileOf(file), rotation, Clock.systemUTC(), "rw-------"),
                    "audit-admin-writer");
        } catch (IOException failure) {
            all.close();
            throw failure;
        }
        this.queue = startWriter(all, "audit-writer");
    }

    /** Returns the file for logins and administration: {@code audit-admin.log} for {@code audit.log}. */
    public static Path adminFileOf(Path file) {
        return file.resolveSibling(file.getFileName().toString().replaceFirst("(\\.[^.]*)?$", "-admin$1"));
    }

    private LogLineQueue startWriter(LogSink file, String threadName) {
        LogLineQueue lines = new LogLineQueue(MAX_QUEUED_LINES, MAX_QUEUED_CHARS);
        new LogWriter(lines, List.of(new ReportingSink(file)), count -> line(Map.of("lost-records", count)))
                .start(threadName);
        return lines;
    }

    /** Queues the record of a permitted change of the users, roles, quotas or members, for both files. */
    public void writeAdministration(String user, Map<String, Object> record) {
        String line = lineOf(user, record);
        offer(queue, line);
        offer(adminQueue, line);
    }

    /**
     * Queues the record of a login or a snapshot for both files, unless these calls of the user exceed their rate.
     *
     * @param user empty for a failed login
     */
    public void writeAccess(String user, Map<String, Object> record) {
        writeWithin(Kind.ACCESS, user, record);
    }

    /** Queues the record of a permitted write, with the current time in front. It is never skipped. */
    public void write(String user, Map<String, Object> record) {
        offer(queue, lineOf(user, record));
    }

    /** Queues the record of a permitted read, unless the user's reads exceed their rate. */
    public void writeRead(String user, Map<String, Object> record) {
        writeUnlessFlood(Kind.READ, user, record);
    }

    /** Queues the record of a permitted write that has changed nothing, unless such writes exceed their rate. */
    public void writeWithoutEffect(String user, Map<String, Object> record) {
        writeUnlessFlood(Kind.NO_EFFECT, user, record);
    }

    private void writeUnlessFlood(Kind kind, String user, Map<String, Object> record) {
        if (isTrusted(user)) {
            write(user, record);
        } else {
            writeWithin(kind, user, record);
        }
    }

    /** Without authentication, all clients are as powerful as root. */
    private static boolean isTrusted(String user) {
        return user.isEmpty() || user.equals("root");
    }

    /**
     * Queues the record of a call that requires no permission. The rate is limited per user, because a flood of such
     * calls could rotate older records out of the log. The user's next such record says how many were skipped.
     *
     * @param user empty for all anonymous callers
     */
    public void writeLimited(String user, Map<String, Object> record) {
        writeWithin(Kind.UNPRIVILEGED, user, record);
    }

    private void writeWithin(Kind kind, String user, Map<String, Object> record) {
        Allowance allowance = allowanceOf(user, kind);
        synchronized (allowance) {
            if (allowance.isUsedUp()) {
                allowance.skipped++;
                return;
            }
            Map<String, Object> counted = new LinkedHashMap<>(record);
            if (allowance.skipped > 0) {
                counted.put("skipped", allowance.skipped);
                allowance.skipped = 0;
            }
            String line = lineOf(user, counted);
            allowance.chars.take(line.length(), System.nanoTime());
            offer(queue, line);
            if (kind == Kind.ACCESS) {
                offer(adminQueue, line);
            }
        }
    }

    private synchronized Allowance allowanceOf(String user, Kind kind) {
        AllowanceId own = new AllowanceId(user, kind);
        boolean hasRoom = allowances.size() < MAX_ALLOWANCES || allowances.containsKey(own);
        return allowances.computeIfAbsent(hasRoom ? own : new AllowanceId("", kind), first -> new Allowance(kind));
    }

    /** Returns the line of a record. If the user has had too many long records, only its first key remains. */
    private String lineOf(String user, Map<String, Object> record) {
        String line = line(record);
        if (line.length() <= SHORT_RECORD_CHARS
                || isTrusted(user)
                || !(record.get("keys") instanceof Collection<?> keys)) {
            return line;
        }
        Allowance allowance = allowanceOf(user, Kind.LONG);
        synchronized (allowance) {
            if (!allowance.isUsedUp()) {
                allowance.chars.take(line.length(), System.nanoTime());
                return line;
            }
        }
        Map<String, Object> shortened = new LinkedHashMap<>(record);
        shortened.put(
                "keys",
                keys.stream()
                        .limit(1)
                        .map(key -> Ascii.truncate(key.toString(), SHORTENED_KEY_CHARS, "..."))
                        .toList());
        shortened.put("omitted-keys", (Long) record.getOrDefault("omitted-keys", 0L) + keys.size() - 1);
        return line(shortened);
    }

    private void offer(LogLineQueue target, String line) {
        if (!target.offer(line)) {
            reportLoss(1, "the queue is full because the disk is too slow");
        }
    }

    private static String line(Map<String, Object> record) {
        Map<String, Object> timed = new LinkedHashMap<>();
        timed.put("ts", Instant.now().truncatedTo(ChronoUnit.MICROS));
        timed.putAll(record);
        StringBuilder line = new StringBuilder();
        JsonText.forServerLog(line).value(timed);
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
        adminQueue.close();
        adminQueue.awaitWritten(CLOSE_TIMEOUT.toNanos());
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
