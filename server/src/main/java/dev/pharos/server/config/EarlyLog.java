package dev.pharos.server.config;

import dev.pharos.server.observation.log.LogEntry.LogField;
import dev.pharos.server.observation.log.LogLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Collects log entries while the configuration is read and the log isn't open yet. Owned by the thread that reads the
 * configuration.
 */
final class EarlyLog {
    private final List<EarlyLogEntry> entries = new ArrayList<>();

    void info(String message, LogField... fields) {
        add(LogLevel.INFO, message, fields);
    }

    void warn(String message, LogField... fields) {
        add(LogLevel.WARN, message, fields);
    }

    void add(LogLevel level, String message, LogField... fields) {
        List<LogField> safe = Stream.of(fields)
                .map(field -> field.value() instanceof String text
                        ? new LogField(field.name(), Passwords.hideInUrls(text))
                        : field)
                .toList();
        entries.add(new EarlyLogEntry(level, message, safe));
    }

    List<EarlyLogEntry> entries() {
        return List.copyOf(entries);
    }
}
