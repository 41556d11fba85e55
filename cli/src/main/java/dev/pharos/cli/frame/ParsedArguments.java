package dev.pharos.cli.frame;

import dev.pharos.cli.frame.ArgumentParser.UsageException;
import dev.pharos.runtime.text.ByteTextDuration;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The arguments of a command: the values of its flags, and the positional arguments.
 *
 * @param values of the flags that are set, by name
 * @param defaults the default values of all flags of the command, by name
 * @param positional the positional arguments, in order, with those after {@code --}
 * @param countAfterDashes how many positional arguments stand after {@code --}; -1 without it
 */
public record ParsedArguments(
        Map<String, String> values, Map<String, String> defaults, List<String> positional, int countAfterDashes) {
    public ParsedArguments {
        values = Map.copyOf(values);
        defaults = Map.copyOf(defaults);
        positional = List.copyOf(positional);
    }

    public boolean isSet(String flag) {
        return values.containsKey(flag);
    }

    public String string(String flag) {
        String value = values.get(flag);
        return value != null ? value : defaultValue(flag);
    }

    private String defaultValue(String flag) {
        String defaultValue = defaults.get(flag);
        if (defaultValue == null) {
            throw new IllegalStateException("the command has no flag " + flag);
        }
        return defaultValue;
    }

    /** The value of a flag; empty if the value is the empty string. */
    public Optional<String> optionalString(String flag) {
        return Optional.of(string(flag)).filter(value -> !value.isEmpty());
    }

    public boolean isTrue(String flag) {
        return GoNumberParser.parseBool(string(flag));
    }

    public long integer(String flag) {
        return GoNumberParser.parseIntOfAnyBase(string(flag));
    }

    /** An unsigned number of 64 bits. */
    public long unsigned(String flag) {
        return GoNumberParser.parseUint(string(flag), 10);
    }

    public Duration duration(String flag) {
        return ByteTextDuration.parse(string(flag));
    }

    /** The elements of a comma-separated list. */
    public List<String> strings(String flag) {
        return string(flag).isEmpty() ? List.of() : List.of(string(flag).split(",", -1));
    }

    /**
     * Checks the number of positional arguments.
     *
     * @throws UsageException unless there are exactly so many positional arguments
     */
    public void requirePositional(int count) {
        if (positional.size() != count) {
            throw new UsageException("accepts " + count + " arg(s), received " + positional.size());
        }
    }

    /**
     * Checks that required flags are set.
     *
     * @throws UsageException if one of these flags isn't set
     */
    public void requireFlags(String... flags) {
        String missing = Arrays.stream(flags)
                .filter(flag -> !isSet(flag))
                .sorted()
                .map(flag -> '"' + flag + '"')
                .collect(Collectors.joining(", "));
        if (!missing.isEmpty()) {
            throw new UsageException("required flag(s) " + missing + " not set");
        }
    }

    /** Adds values for flags that aren't set. */
    ParsedArguments withFallbacks(Map<String, String> others) {
        Map<String, String> all = new HashMap<>(others);
        all.putAll(values);
        return new ParsedArguments(all, defaults, positional, countAfterDashes);
    }
}
