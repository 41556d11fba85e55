package dev.pharos.server.config;

import java.util.List;
import java.util.Locale;

/**
 * A command-line flag.
 *
 * @param defaultValue the default value
 * @param fileKey path of its key in a configuration file, separated by dots; empty if a file can't set it
 * @param description description in the help text
 * @param noEffectReason why the flag has no effect in Pharos; empty if it has one
 */
record Flag(
        String name,
        FlagType flagType,
        String defaultValue,
        String fileKey,
        String description,
        String noEffectReason) {
    static Flag flag(String name, FlagType flagType, String defaultValue, String description) {
        return new Flag(name, flagType, defaultValue, name, description, "");
    }

    Flag withFileKey(String key) {
        return new Flag(name, flagType, defaultValue, key, description, noEffectReason);
    }

    Flag withNoEffect(String reason) {
        return new Flag(name, flagType, defaultValue, fileKey, description, reason);
    }

    /** The name of the flag's environment variable, without the prefix. */
    static String environmentSuffix(String name) {
        return name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** The flags under one heading of the help text. */
    record FlagGroup(String title, List<Flag> flags) {}
}
