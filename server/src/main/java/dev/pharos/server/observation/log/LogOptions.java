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
    private static final LogOptions DEFAULT =
            new LogOptions(LogLevel.INFO, LogFormat.JSON, List.of("default"), Optional.empty());

    /** The options in effect before the configuration is read. */
    public static LogOptions defaults() {
        return DEFAULT;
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
}
