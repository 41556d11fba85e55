package dev.pharos.server.observation.log;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import dev.pharos.server.observation.log.LogEntry.DisabledLogEntry;
import dev.pharos.server.observation.log.LogEntry.LogField;
import dev.pharos.server.observation.log.LogOptions.LogFormat;
import dev.pharos.server.observation.log.LogSink.StreamSink;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * The server's log, in etcd's format: one line per entry, as JSON or as columns. Thread-safe.
 *
 * <pre>{@code log.info("serving peer traffic").with("address", address).write();}</pre>
 *
 * <p>Logging never waits for the reader of the output. Lines are queued up to a limit; beyond it they are dropped, and
 * their number is logged as soon as the output accepts data again. An entry belongs to the thread that created it. The
 * thread {@code log-writer} owns the sinks and is the only one that a blocked output can stop.
 *
 * <pre>
 *  any thread ---> LogEntry (encodes) ---> LogLineQueue (bounded; drops and counts lines when full)
 *                                              |
 *                             log-writer ------+---> LogSink: stderr, stdout, file, rotating file
 * </pre>
 */
public final class ServerLog implements AutoCloseable {
    private static final int MAX_QUEUED_LINES = 8192;
    private static final long MAX_QUEUED_CHARS = 8L << 20;
    private static final Duration FATAL_FLUSH_TIMEOUT = Duration.ofMillis(500);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSXX");

    // Null disables all levels.
    private final @Nullable LogLevel threshold;
    private final LogFormat format;
    private final Clock clock;
    private final LogSampler sampler = new LogSampler();
    private final LogLineQueue queue = new LogLineQueue(MAX_QUEUED_LINES, MAX_QUEUED_CHARS);

    private ServerLog(@Nullable LogLevel threshold, LogFormat format, List<LogSink> sinks, Clock clock) {
        this.threshold = threshold;
        this.format = format;
        this.clock = clock;
        if (!sinks.isEmpty()) {
            new LogWriter(queue, sinks, this::droppedLine).start("log-writer");
        }
    }

    /**
     * Opens the log with its outputs.
     *
     * @throws UncheckedIOException if a file can't be opened
     */
    public static ServerLog open(LogOptions options) {
        Clock clock = Clock.system(ZoneId.systemDefault());
        Set<String> outputs = new LinkedHashSet<>();
        for (String output : options.outputs()) {
            outputs.add(output.equals("default") || output.equals("systemd/journal") ? "stderr" : output);
        }
        List<LogSink> sinks = new ArrayList<>();
        for (String output : outputs) {
            sinks.add(sink(output, options, clock));
        }
        ServerLog log = new ServerLog(options.level(), options.format(), sinks, clock);
        if (options.outputs().contains("systemd/journal")) {
            log.warn("the log output systemd/journal is not supported; using stderr")
                    .write();
        }
        return log;
    }

    /** Creates a log that writes to the given stream and doesn't close it. */
    public static ServerLog into(OutputStream stream, LogLevel level, LogFormat format, Clock clock) {
        return new ServerLog(level, format, List.of(new StreamSink(stream, false)), clock);
    }

    /** Creates a log that ignores everything. */
    public static ServerLog silent() {
        return new ServerLog(null, LogFormat.JSON, List.of(), Clock.systemUTC());
    }

    private static LogSink sink(String output, LogOptions options, Clock clock) {
        try {
            return switch (output) {
                case "stderr" -> new StreamSink(new FileOutputStream(FileDescriptor.err), false);
                case "stdout" -> new StreamSink(new FileOutputStream(FileDescriptor.out), false);
                default -> {
                    Path path = Path.of(output);
                    yield options.rotation().isPresent()
                            ? new RotatingFileSink(path, options.rotation().get(), clock)
                            : new StreamSink(Files.newOutputStream(path, CREATE, APPEND), true);
                }
            };
        } catch (IOException e) {
            String reason = e instanceof NoSuchFileException ? "no such file or directory" : e.toString();
            throw new UncheckedIOException("couldn't open sink \"" + output + "\": open " + output + ": " + reason, e);
        }
    }

    public LogEntry debug(String message) {
        return entry(LogLevel.DEBUG, message);
    }

    public LogEntry info(String message) {
        return entry(LogLevel.INFO, message);
    }

    public LogEntry warn(String message) {
        return entry(LogLevel.WARN, message);
    }

    public LogEntry error(String message) {
        return entry(LogLevel.ERROR, message);
    }

    /** An entry for a fatal error. The caller must exit the process. */
    public LogEntry fatal(String message) {
        return entry(LogLevel.FATAL, message);
    }

    public LogEntry entry(LogLevel level, String message) {
        if (!shouldLog(level, message)) {
            return DisabledLogEntry.INSTANCE;
        }
        String caller = StackWalker.getInstance()
                .walk(frames -> frames.dropWhile(f -> f.getClassName().equals(ServerLog.class.getName()))
                        .findFirst()
                        .map(ServerLog::callerOf)
                        .orElse("unknown"));
        return line(level, message, caller);
    }

    /** An entry whose caller is already known. */
    LogEntry entry(LogLevel level, String message, String caller) {
        return shouldLog(level, message) ? line(level, message, caller) : DisabledLogEntry.INSTANCE;
    }

    public void write(LogLevel level, String message, List<LogField> fields) {
        LogEntry entry = entry(level, message);
        for (LogField field : fields) {
            entry = entry.with(field.name(), field.value());
        }
        entry.write();
    }

    public boolean isEnabled(LogLevel level) {
        return threshold != null && level.compareTo(threshold) >= 0;
    }

    private boolean shouldLog(LogLevel level, String message) {
        if (!isEnabled(level)) {
            return false;
        }
        // The messages before an exit are never dropped.
        return level.compareTo(LogLevel.ERROR) > 0 || sampler.shouldLog(level, message, clock.millis());
    }

    private LogLine line(LogLevel level, String message, String caller) {
        return new LogLine(head(level, message, caller), format, this::accept);
    }

    private LogLine.Head head(LogLevel level, String message, String caller) {
        return new LogLine.Head(level, TIME.format(clock.instant().atZone(clock.getZone())), caller, message);
    }

    private void accept(LogLevel level, String line) {
        queue.offer(line);
        if (level.compareTo(LogLevel.PANIC) >= 0) {
            flush(FATAL_FLUSH_TIMEOUT);
        }
    }

    private static String callerOf(StackWalker.StackFrame frame) {
        String type = frame.getClassName();
        int end = type.lastIndexOf('.');
        String directory = end < 0 ? "" : type.substring(type.lastIndexOf('.', end - 1) + 1, end) + "/";
        return directory + frame.getFileName() + ":" + frame.getLineNumber();
    }

    private String droppedLine(long count) {
        StringBuilder text = new StringBuilder();
        LogLine.Head head =
                head(LogLevel.WARN, "dropped log lines because the output is too slow", "log/ServerLog.java");
        new LogLine(head, format, (level, encoded) -> text.append(encoded))
                .with("count", count)
                .write();
        return text.toString();
    }

    /** Waits until all earlier entries are written. Returns false if that takes longer than {@code atMost}. */
    public boolean flush(Duration atMost) {
        return queue.awaitWritten(atMost.toNanos());
    }

    /** Writes the queued lines, waiting at most half a second, and closes the files. Later entries are ignored. */
    @Override
    public void close() {
        queue.close();
        flush(FATAL_FLUSH_TIMEOUT);
    }

    /**
     * Limits repeated messages: of each message, it passes the first hundred within a second, then every hundredth.
     * Messages are identified by a hash in a table of fixed size, so two messages that collide share one limit.
     *
     * <p>Thread-safe. If two threads start a new second at the same time, the count may be off by one.
     */
    static final class LogSampler {
        private static final int SLOTS = 4096;
        private static final int FIRST = 100;
        private static final int THEREAFTER = 100;
        private static final long WINDOW_MILLIS = 1000;

        private final AtomicIntegerArray counts = new AtomicIntegerArray(SLOTS);
        private final AtomicLongArray windowEnds = new AtomicLongArray(SLOTS);

        boolean shouldLog(LogLevel level, String message, long nowMillis) {
            int slot = Math.floorMod(message.hashCode() * 31 + level.label().hashCode(), SLOTS);
            long end = windowEnds.get(slot);
            int count;
            if (nowMillis >= end && windowEnds.compareAndSet(slot, end, nowMillis + WINDOW_MILLIS)) {
                counts.set(slot, 1);
                count = 1;
            } else {
                count = counts.incrementAndGet(slot);
            }
            return count <= FIRST || (count - FIRST) % THEREAFTER == 0;
        }
    }
}
