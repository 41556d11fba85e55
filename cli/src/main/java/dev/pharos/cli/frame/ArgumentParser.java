package dev.pharos.cli.frame;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.ParserSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Parses the arguments of a command with picocli. Flags and positional arguments may be mixed, {@code --} ends the
 * flags, and a switch takes a value only after an equals sign.
 *
 * <p>The picocli model is built by hand and for one command only, because reading the annotations of all commands would
 * take longer than most commands do.
 */
public final class ArgumentParser {
    private ArgumentParser() {}

    /**
     * Parses the arguments.
     *
     * @param flags those of the command, and the common ones
     * @throws UsageException if a flag is unknown, lacks its value or can't have it
     */
    public static ParsedArguments parse(List<Flag> flags, List<String> arguments) {
        NormalizedArguments normalized = NormalizedArguments.of(flags, arguments);
        CommandSpec spec = CommandSpec.create();
        spec.parser(new ParserSpec()
                .overwrittenOptionsAllowed(true)
                .allowOptionsAsOptionParameters(true)
                .expandAtFiles(false)
                .trimQuotes(false));
        Map<String, String> defaults = new HashMap<>();
        for (Flag flag : flags) {
            OptionSpec.Builder option = OptionSpec.builder(NormalizedArguments.name(flag));
            spec.addOption(option.arity("1").type(String.class).build());
            defaults.put(flag.name(), flag.defaultValue());
        }
        PositionalParamSpec positional = PositionalParamSpec.builder()
                .index("0..*")
                .arity("0..*")
                .type(List.class)
                .auxiliaryTypes(String.class)
                .build();
        spec.addPositional(positional);
        ParseResult result = parse(spec, normalized.arguments());
        Map<String, String> values = new HashMap<>();
        for (Flag flag : flags) {
            if (result.hasMatchedOption(NormalizedArguments.name(flag))) {
                OptionSpec matched = result.matchedOption(NormalizedArguments.name(flag));
                String value = value(flag, matched.stringValues());
                flag.check(value);
                values.put(flag.name(), value);
            }
        }
        return new ParsedArguments(values, defaults, positional.stringValues(), normalized.countAfterDashes());
    }

    /** The last value of a repeated flag counts; lists are concatenated. */
    private static String value(Flag flag, List<String> values) {
        return flag.type() == Flag.ValueType.STRINGS ? String.join(",", values) : values.get(values.size() - 1);
    }

    private static ParseResult parse(CommandSpec spec, List<String> arguments) {
        try {
            return new CommandLine(spec).parseArgs(arguments.toArray(new String[0]));
        } catch (MissingParameterException missing) {
            throw new UsageException("flag needs an argument: " + arguments.get(arguments.size() - 1), missing);
        } catch (ParameterException other) {
            throw new UsageException(String.valueOf(other.getMessage()), other);
        }
    }

    /** An invalid command line. The message has the wording of etcd's tools. */
    public static final class UsageException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public UsageException(String text) {
            super(text);
        }

        UsageException(String text, Throwable cause) {
            super(text, cause);
        }

        public String text() {
            return String.valueOf(getMessage());
        }
    }

    /**
     * The arguments of a command in a uniform notation: every flag as {@code --name=value}, all flags first. So
     * combined shorthands are separated, and no positional argument can be mistaken for a flag.
     *
     * @param countAfterDashes how many arguments stood after {@code --}; -1 without it
     */
    private record NormalizedArguments(List<String> arguments, int countAfterDashes) {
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
        private static int addShorthands(
                List<Flag> flags, String argument, List<String> next, List<String> normalized) {
            for (int i = 1; i < argument.length(); i++) {
                char letter = argument.charAt(i);
                String rest = argument.substring(i + 1);
                Flag flag = flags.stream()
                        .filter(each -> each.shorthand() == letter && letter != Flag.NO_SHORTHAND)
                        .findFirst()
                        .orElseThrow(
                                () -> new UsageException("unknown shorthand flag: '" + letter + "' in " + argument));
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

    /** Separates flags from positional arguments, which may be mixed up to {@code --}. */
    public static final class ArgumentScanner {
        private static final String DASHES = "--";

        /** Handles the flags in one notation. */
        @FunctionalInterface
        public interface FlagReader {
            /**
             * Reads an argument that begins with a dash, and returns how many of the following arguments belong to it.
             */
            int read(String argument, List<String> following);
        }

        /**
         * The arguments that are neither flags nor their values.
         *
         * @param countAfterDashes how many of them stood after {@code --}; -1 without it
         */
        public record Positional(List<String> arguments, int countAfterDashes) {}

        private ArgumentScanner() {}

        /** Passes the flags to a reader, in their order, and returns the other arguments. */
        public static Positional scan(List<String> arguments, FlagReader flags) {
            List<String> positional = new ArrayList<>();
            int next = 0;
            while (next < arguments.size()) {
                String argument = arguments.get(next);
                next++;
                List<String> rest = arguments.subList(next, arguments.size());
                if (argument.equals(DASHES)) {
                    positional.addAll(rest);
                    return new Positional(positional, rest.size());
                } else if (isFlag(argument)) {
                    next += flags.read(argument, rest);
                } else {
                    positional.add(argument);
                }
            }
            return new Positional(positional, -1);
        }

        /** A dash alone is positional. */
        public static boolean isFlag(String argument) {
            return argument.length() > 1 && argument.startsWith("-");
        }
    }
}
