package dev.pharos.server.observation.log;

import java.util.List;
import java.util.Optional;

/**
 * Level, format and outputs of the log.
 *
 * @param outputs {@code default}, {@code stderr}, {@code stdout}, {@code systemd/journal} or file names
 * @param rotation how the only file among the outputs is rotated; empty for no rotation
 */
public record LogOptions(LogLevel level, LogFormat format, List<String> outputs, Optional<LogRotation> rotation) {

    /** The options in effect before the configuration is read. */
    public static LogOptions defaults() {
        return new LogOptions(LogLevel.INFO, LogFormat.JSON, List.of("default"), Optional.empty());
    }

    public LogOptions {
        outputs = List.copyOf(outputs);
    }

    /** Whether an output is a stream rather than a file. */
    public static boolean isStream(String output) {
        return switch (output) {
            case "default", "stderr", "stdout", "systemd/journal" -> true;
            default -> false;
        };
    }

    /** The format of a log line. */
    public enum LogFormat {
        /** A JSON object. */
        JSON,
        /** Columns separated by tabs, with the fields as a JSON object at the end. */
        CONSOLE
    }

    /**
     * Options for rotating the log file.
     *
     * @param maxMegabytes size at which a new file starts
     * @param maxAgeDays days to keep old files; 0 keeps them forever
     * @param maxBackups number of old files to keep; 0 keeps all
     * @param localTime whether the names of old files contain local time rather than UTC
     */
    public record LogRotation(int maxMegabytes, int maxAgeDays, int maxBackups, boolean localTime) {}
}
