package dev.pharos.server.observation.log;

/** A named value in a log entry; see {@link LogEntry#with} for the supported types. */
public record LogField(String name, Object value) {}
