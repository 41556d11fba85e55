package dev.pharos.server.config;

import dev.pharos.server.observation.log.LogEntry.LogField;
import dev.pharos.server.observation.log.LogLevel;
import java.util.List;

/** A log entry that was created before the log was open. */
public record EarlyLogEntry(LogLevel level, String message, List<LogField> fields) {
    public EarlyLogEntry {
        fields = List.copyOf(fields);
    }
}
