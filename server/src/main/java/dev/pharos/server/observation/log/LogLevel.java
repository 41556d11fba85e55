package dev.pharos.server.observation.log;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The levels of log entries, from lowest to highest. */
public enum LogLevel {
    DEBUG,
    INFO,
    WARN,
    ERROR,
    DPANIC,
    PANIC,
    FATAL;

    private final String label = name().toLowerCase(Locale.ROOT);

    /** The name of the level in log lines and in {@code --log-level}. */
    public String label() {
        return label;
    }

    /** Finds a level by its name, ignoring case. */
    public static Optional<LogLevel> byLabel(String text) {
        return Stream.of(values())
                .filter(level -> level.label.equalsIgnoreCase(text))
                .findFirst();
    }
}
