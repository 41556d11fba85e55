package dev.pharos.server.observation.log;

/**
 * A log entry under construction. Nothing is logged before {@link #write} is called. An entry for a disabled level
 * costs only the evaluation of its arguments. Used by one thread, once.
 */
public sealed interface LogEntry permits LogLine, DisabledLogEntry {
    /**
     * Adds a field. Booleans and numbers keep their JSON types, collections and maps become arrays and objects, a
     * duration is formatted as in Go, a throwable becomes its message, and anything else its text.
     */
    LogEntry with(String name, Object value);

    /** Adds a throwable as the field {@code error}; for the level error and above also its stack trace. */
    LogEntry with(Throwable thrown);

    /**
     * Queues the line for the writer. Never blocks, except that a panic or fatal entry waits up to half a second to be
     * written.
     */
    void write();
}
