package dev.pharos.server.config;

import dev.pharos.server.config.ConfigReader.ConfigExitException;
import dev.pharos.server.observation.log.LogEntry.LogField;
import dev.pharos.server.observation.log.LogLevel;
import dev.pharos.wire.internal.GoStrings;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Reads options from environment variables: {@code ETCD_NAME}, or {@code PHAROS_NAME}, which takes precedence. */
final class EnvironmentReader {
    private static final String ETCD = "ETCD_";
    private static final String PHAROS = "PHAROS_";

    /**
     * Variables that have one of the prefixes but aren't options: those of the launcher, the platform check and the
     * failpoints.
     */
    private static final Set<String> NOT_OPTIONS = Set.of(
            "PHAROS_CACHE_DIR",
            "PHAROS_CREDENTIALS",
            "PHAROS_FAILPOINTS",
            "PHAROS_HEAP",
            "PHAROS_HOME",
            "PHAROS_JAVA_OPTS",
            "ETCD_UNSUPPORTED_ARCH",
            "ETCD_VERSION",
            "PHAROS_VERSION");

    private final FlagTable table;
    private final Map<String, String> environment;
    private final EarlyLog log;

    EnvironmentReader(FlagTable table, Map<String, String> environment, EarlyLog log) {
        this.table = table;
        this.environment = new TreeMap<>(environment);
        this.log = log;
    }

    /** The value of an option in the environment, or an empty string. */
    String value(String flag) {
        String suffix = Flag.environmentSuffix(flag);
        String pharosValue = environment.getOrDefault(PHAROS + suffix, "");
        return pharosValue.isEmpty() ? environment.getOrDefault(ETCD + suffix, "") : pharosValue;
    }

    /** Sets every option that has a variable. {@code values} must contain only the command-line values. */
    void read(OptionValues values) {
        warnAboutVersion();
        Set<String> known = new HashSet<>(NOT_OPTIONS);
        for (String flag : table.names()) {
            String suffix = Flag.environmentSuffix(flag);
            known.add(ETCD + suffix);
            known.add(PHAROS + suffix);
            if (!value(flag).isEmpty() && !NOT_OPTIONS.contains(ETCD + suffix)) {
                readVariable(flag, values);
            }
        }
        warnAboutUnknown(known);
    }

    private void readVariable(String flag, OptionValues values) {
        String suffix = Flag.environmentSuffix(flag);
        boolean hasPharosVariable =
                !environment.getOrDefault(PHAROS + suffix, "").isEmpty();
        boolean hasBothVariables = hasPharosVariable
                && !environment.getOrDefault(ETCD + suffix, "").isEmpty();
        String name = (hasPharosVariable ? PHAROS : ETCD) + suffix;
        if (values.isSet(flag)) {
            log.add(
                    LogLevel.FATAL,
                    "conflicting environment variable is shadowed by corresponding command-line flag"
                            + " (either unset environment variable or disable flag))",
                    new LogField("environment-variable", name));
            throw new ConfigExitException(new ConfigResult.Failure(1, "", log.entries()));
        }
        if (hasBothVariables) {
            log.warn(
                    "environment variable is overridden by its PHAROS_ equivalent",
                    new LogField("variable-name", ETCD + suffix),
                    new LogField("overridden-by", name));
        }
        String value = value(flag);
        try {
            values.set(flag, value);
        } catch (InvalidOptionException e) {
            throw new InvalidOptionException(
                    "invalid value " + GoStrings.quote(value) + " for " + name + ": " + e.text());
        }
        log.info(
                "recognized and used environment variable",
                new LogField("variable-name", name),
                new LogField("variable-value", Passwords.hide(flag, value)));
    }

    private void warnAboutVersion() {
        String version = environment.getOrDefault("ETCD_VERSION", "");
        if (!version.isEmpty()) {
            log.warn(
                    "cannot set special environment variable",
                    new LogField("key", "ETCD_VERSION"),
                    new LogField("value", version));
        }
    }

    private void warnAboutUnknown(Set<String> known) {
        environment.keySet().forEach(name -> {
            boolean hasPrefix = name.startsWith(ETCD) || name.startsWith(PHAROS);
            if (hasPrefix && !known.contains(name)) {
                // Omit the value, which may be a secret such as ETCD_ROOT_PASSWORD.
                log.warn("unrecognized environment variable", new LogField("environment-variable", name));
            }
        });
    }
}
