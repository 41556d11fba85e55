package dev.pharos.server.observation.log;

/**
 * A log entry under construction. Nothing is logged before {@link #write} is called. An entry for a disabled level
 * costs only the evaluation of its arguments. Used by one thread, once.
 */
public sealed interface LogEntry permits LogLine, LogEntry.DisabledLogEntry {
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

    /** The entry for a disabled level: ignores everything. */
    enum DisabledLogEntry implements LogEntry {
        INSTANCE;

        @Override
        public LogEntry with(String name, Object value) {
            return this;
        }

        @Override
        public LogEntry with(Throwable thrown) {
            return this;
        }

        @Override
        public void write() {
            // The level is disabled.
        }
    }

    /** A named value in a log entry; see {@link LogEntry#with} for the supported types. */
    record LogField(String name, Object value) {}
}
