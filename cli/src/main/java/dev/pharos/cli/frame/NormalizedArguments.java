package dev.pharos.cli.frame;

import java.util.ArrayList;
import java.util.List;

/**
 * The arguments of a command in a uniform notation: every flag as {@code --name=value}, all flags first. So combined
 * shorthands are separated, and no positional argument can be mistaken for a flag.
 *
 * @param countAfterDashes how many arguments stood after {@code --}; -1 without it
 */
record NormalizedArguments(List<String> arguments, int countAfterDashes) {
    private static final String DASHES = "--";

    /** @throws UsageException if a flag is unknown or lacks its value */
    static NormalizedArguments of(List<Flag> flags, List<String> arguments) {
        List<String> normalized = new ArrayList<>();
        ArgumentScanner.Positional positional = ArgumentScanner.scan(
                arguments,
                (argument, rest) -> argument.startsWith(DASHES)
                        ? addFlag(flags, argument, rest, normalized)
                        : addShorthands(flags, argument, rest, normalized));
        normalized.add(DASHES);
        normalized.addAll(positional.arguments());
        return new NormalizedArguments(List.copyOf(normalized), positional.countAfterDashes());
    }

    static String name(Flag flag) {
        return DASHES + flag.name();
    }

    /** Adds a flag and returns how many of the following arguments belong to it. */
    private static int addFlag(List<Flag> flags, String argument, List<String> next, List<String> normalized) {
        int equalsIndex = argument.indexOf('=');
        String name = equalsIndex < 0 ? argument : argument.substring(0, equalsIndex);
        Flag flag = flags.stream()
                .filter(each -> name(each).equals(name))
                .findFirst()
                .orElseThrow(() -> new UsageException("unknown flag: " + name));
        if (equalsIndex >= 0) {
            normalized.add(argument);
            return 0;
        }
        if (!flag.takesValue()) {
            normalized.add(argument + "=true");
            return 0;
        }
        if (next.isEmpty()) {
            throw new UsageException("flag needs an argument: " + name);
        }
        normalized.add(argument + "=" + next.get(0));
        return 1;
    }

    /** Adds one or more shorthands and returns how many of the following arguments belong to them. */
    private static int addShorthands(List<Flag> flags, String argument, List<String> next, List<String> normalized) {
        for (int i = 1; i < argument.length(); i++) {
            char letter = argument.charAt(i);
            String rest = argument.substring(i + 1);
            Flag flag = flags.stream()
                    .filter(each -> each.shorthand() == letter && letter != Flag.NO_SHORTHAND)
                    .findFirst()
                    .orElseThrow(() -> new UsageException("unknown shorthand flag: '" + letter + "' in " + argument));
            if (rest.startsWith("=")) {
                normalized.add(name(flag) + rest);
                return 0;
            }
            if (flag.takesValue() && !rest.isEmpty()) {
                normalized.add(name(flag) + "=" + rest);
                return 0;
            }
            if (flag.takesValue()) {
                if (next.isEmpty()) {
                    throw new UsageException("flag needs an argument: '" + letter + "' in " + argument);
                }
                normalized.add(name(flag) + "=" + next.get(0));
                return 1;
            }
            normalized.add(name(flag) + "=true");
        }
        return 0;
    }
}
