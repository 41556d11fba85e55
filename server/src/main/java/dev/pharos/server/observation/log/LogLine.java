package dev.pharos.server.observation.log;

import dev.pharos.runtime.text.JsonText;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.server.observation.log.LogOptions.LogFormat;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A log entry that encodes its fields directly into the text of the line. */
final class LogLine implements LogEntry {
    // Causes can form a cycle.
    private static final int MAX_CAUSES = 16;

    private final LogLevel level;
    private final LogFormat format;
    private final BiConsumer<LogLevel, String> target;
    private final StringBuilder text = new StringBuilder(256);
    private boolean hasFields;
    private @Nullable Throwable stackTraceOf;

    /** The fixed fields at the start of every line. */
    record Head(LogLevel level, String time, String caller, String message) {}

    LogLine(Head head, LogFormat format, BiConsumer<LogLevel, String> target) {
        this.level = head.level();
        this.format = format;
        this.target = target;
        switch (format) {
            case JSON -> startJson(head);
            case CONSOLE -> startConsole(head);
        }
    }

    private void startJson(Head head) {
        text.append("{\"level\":\"").append(head.level().label());
        text.append("\",\"ts\":\"").append(head.time()).append("\",\"caller\":");
        JsonText.forServerLog(text).string(head.caller());
        text.append(",\"msg\":");
        JsonText.forServerLog(text).string(head.message());
        hasFields = true;
    }

    private void startConsole(Head head) {
        text.append(head.time()).append('\t').append(head.level().label());
        text.append('\t').append(head.caller()).append('\t');
        // A line feed in the message would split the line.
        text.append(TerminalText.lines(head.message().replace("\r", "\\r").replace("\n", "\\n")));
    }

    @Override
    public LogEntry with(String name, Object value) {
        switch (format) {
            case JSON -> text.append(',');
            case CONSOLE -> text.append(hasFields ? ", " : "\t{");
        }
        hasFields = true;
        JsonText.forServerLog(text).string(name);
        text.append(format == LogFormat.CONSOLE ? ": " : ":");
        JsonText.forServerLog(text).value(value);
        return this;
    }

    @Override
    public LogEntry with(Throwable thrown) {
        if (level.compareTo(LogLevel.ERROR) >= 0) {
            stackTraceOf = thrown;
        }
        return with("error", thrown);
    }

    @Override
    public void write() {
        if (stackTraceOf != null) {
            with("stacktrace", stackTrace(stackTraceOf));
        }
        if (hasFields) {
            text.append('}');
        }
        target.accept(level, text.toString());
    }

    private static String stackTrace(Throwable thrown) {
        StringBuilder stackTrace = new StringBuilder();
        Throwable current = thrown;
        for (int depth = 0; current != null && depth < MAX_CAUSES; depth++) {
            stackTrace.append(depth == 0 ? "" : "\nCaused by: ").append(current);
            for (StackTraceElement frame : current.getStackTrace()) {
                stackTrace.append("\n\tat ").append(frame);
            }
            current = current.getCause();
        }
        return stackTrace.toString();
    }
}
