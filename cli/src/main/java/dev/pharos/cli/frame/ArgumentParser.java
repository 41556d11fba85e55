package dev.pharos.cli.frame;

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
}
