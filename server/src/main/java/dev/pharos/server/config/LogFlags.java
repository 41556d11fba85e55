package dev.pharos.server.config;

import dev.pharos.server.observation.log.LogLevel;
import dev.pharos.server.observation.log.LogOptions;
import dev.pharos.server.observation.log.LogOptions.LogFormat;
import dev.pharos.server.observation.log.LogOptions.LogRotation;
import dev.pharos.wire.internal.GoStrings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Creates the options of the log from their flags. Every method throws {@link InvalidOptionException} for invalid
 * values.
 */
final class LogFlags {
    private static final int DEFAULT_MEGABYTES = 100;

    private LogFlags() {}

    static LogOptions read(OptionValues values) {
        String logger = values.text("logger");
        if (!logger.equals("zap")) {
            throw new InvalidOptionException("unknown logger option " + GoStrings.quote(logger));
        }
        List<String> outputs = values.names("log-outputs");
        if (outputs.isEmpty()) {
            outputs = List.of("default");
        }
        if (outputs.size() > 1 && outputs.contains("default")) {
            throw new InvalidOptionException("multi logoutput for \"default\" is not supported yet");
        }
        Optional<LogRotation> rotation =
                values.isTrue("enable-log-rotation") ? Optional.of(rotation(values, outputs)) : Optional.empty();
        String level = values.text("log-level");
        return new LogOptions(
                LogLevel.byLabel(level)
                        .orElseThrow(() -> new InvalidOptionException("unrecognized level: " + GoStrings.quote(level))),
                format(values.text("log-format")),
                outputs,
                rotation);
    }

    private static LogFormat format(String text) {
        return switch (text) {
            case "json" -> LogFormat.JSON;
            case "console" -> LogFormat.CONSOLE;
            default ->
                throw new InvalidOptionException("unknown log format: " + text + ", supported values json, console");
        };
    }

    private static LogRotation rotation(OptionValues values, List<String> outputs) {
        if (outputs.stream().filter(output -> !LogOptions.isStream(output)).count() != 1) {
            throw new InvalidOptionException(
                    "--log-outputs requires a single file path when --log-rotate-config-json is defined");
        }
        Map<?, ?> settings = settings(values.text("log-rotation-config-json"));
        int megabytes = number(settings, "maxsize");
        return new LogRotation(
                megabytes == 0 ? DEFAULT_MEGABYTES : megabytes,
                number(settings, "maxage"),
                number(settings, "maxbackups"),
                Boolean.TRUE.equals(settings.get("localtime")));
    }

    /** Whether rotated files are to be compressed, which Pharos doesn't support. */
    static boolean isCompressionRequested(OptionValues values) {
        return values.isTrue("enable-log-rotation")
                && Boolean.TRUE.equals(
                        settings(values.text("log-rotation-config-json")).get("compress"));
    }

    private static Map<?, ?> settings(String json) {
        try {
            // JSON is a subset of YAML.
            Object loaded = new Load(LoadSettings.builder().build()).loadFromString(json);
            if (loaded instanceof Map<?, ?> settings) {
                return settings;
            }
        } catch (YamlEngineException e) {
            String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            throw new InvalidOptionException("improperly formatted log rotation config: " + reason);
        }
        throw new InvalidOptionException("invalid log rotation config: " + GoStrings.quote(json));
    }

    private static int number(Map<?, ?> settings, String key) {
        Object value = settings.get(key);
        if (value == null) {
            return 0;
        }
        if (value instanceof Integer number && number >= 0) {
            return number;
        }
        throw new InvalidOptionException("invalid log rotation config: " + key + " must be a number, not " + value);
    }
}
