package dev.pharos.cli.etcd.v2;

import dev.pharos.cli.frame.ArgumentScanner;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.UsageException;
import dev.pharos.runtime.text.GoStringLiterals;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Parses command lines in the notation of Go's package {@code flag}, which the v2 commands use. Unlike in v3, every
 * flag may have one dash or two, and shorthands can't be combined.
 */
final class V2Arguments {
    private static final String DASHES = "--";

    private V2Arguments() {}

    /**
     * Parses flags and positional arguments, which may be mixed up to {@code --}.
     *
     * @throws UsageException if a flag is unknown, lacks its value or can't have it
     */
    static ParsedArguments parse(List<Flag> flags, List<String> arguments) {
        Map<String, String> values = new HashMap<>();
        ArgumentScanner.Positional positional =
                ArgumentScanner.scan(arguments, (argument, rest) -> addFlag(flags, argument, rest, values));
        Map<String, String> defaults = new HashMap<>();
        for (Flag flag : flags) {
            defaults.put(flag.name(), flag.defaultValue());
        }
        return new ParsedArguments(values, defaults, positional.arguments(), positional.countAfterDashes());
    }

    /**
     * Removes the first argument that is neither a flag nor the value of one, and returns it. An unknown flag counts as
     * one with a value.
     */
    static Optional<String> removeName(List<Flag> flags, List<String> arguments) {
        int index = 0;
        while (index < arguments.size() && !arguments.get(index).equals(DASHES)) {
            String argument = arguments.get(index);
            if (!ArgumentScanner.isFlag(argument)) {
                return Optional.of(arguments.remove(index));
            }
            Optional<Flag> flag = find(flags, name(argument));
            boolean takesNext =
                    argument.indexOf('=') < 0 && (flag.isEmpty() || flag.get().takesValue());
            index += takesNext ? 2 : 1;
        }
        return Optional.empty();
    }

    /** Records the value of a flag, and returns how many of the following arguments belong to it. */
    private static int addFlag(List<Flag> flags, String argument, List<String> rest, Map<String, String> values) {
        String name = name(argument);
        Flag flag = find(flags, name).orElseThrow(() -> new UsageException("flag provided but not defined: -" + name));
        int equalsIndex = argument.indexOf('=');
        boolean takesNext = equalsIndex < 0 && flag.takesValue();
        if (takesNext && rest.isEmpty()) {
            throw new UsageException("flag needs an argument: -" + name);
        }
        String attached = equalsIndex < 0 ? "true" : argument.substring(equalsIndex + 1);
        String value = takesNext ? rest.get(0) : attached;
        try {
            flag.check(value);
        } catch (UsageException invalid) {
            throw new UsageException(
                    "invalid value " + GoStringLiterals.quote(value) + " for flag -" + name + ": parse error");
        }
        String earlier = flag.type() == Flag.ValueType.STRINGS ? values.get(flag.name()) : null;
        values.put(flag.name(), earlier == null ? value : earlier + "," + value);
        return takesNext ? 1 : 0;
    }

    private static String name(String argument) {
        String name = argument.substring(argument.startsWith(DASHES) ? 2 : 1);
        return name.indexOf('=') < 0 ? name : name.substring(0, name.indexOf('='));
    }

    private static Optional<Flag> find(List<Flag> flags, String name) {
        for (Flag flag : flags) {
            boolean isShorthand =
                    flag.shorthand() != Flag.NO_SHORTHAND && name.equals(String.valueOf(flag.shorthand()));
            if (isShorthand || flag.name().equals(name)) {
                return Optional.of(flag);
            }
        }
        return Optional.empty();
    }
}
