package dev.pharos.server.observation.log;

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
