package dev.pharos.cli.etcd.v2;

import dev.pharos.cli.etcd.v2.V2Context.V2ExitCode;
import dev.pharos.cli.etcd.v2.client.V2CallException;
import dev.pharos.cli.frame.ArgumentParser.ArgumentScanner;
import dev.pharos.cli.frame.ArgumentParser.UsageException;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.ProcessContext;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.recovery.datadir.DataDirCopy;
import dev.pharos.recovery.datadir.DataDirCopy.Location;
import dev.pharos.runtime.process.BuildInfo;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.FileErrorText;
import dev.pharos.runtime.text.GoStringLiterals;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The v2 command line, from its arguments to its exit code. An instance is used once. */
public final class V2Etcdctl {
    /** The release of etcd whose behaviour this is. */
    private static final String RELEASE = "3.3.27";

    private final ProcessContext processContext;
    private final OutputBuffer out;
    private final OutputBuffer err;
    private final Predicate<String> isV3Command;

    /** @param isV3Command tells whether v3 has a command or a group, such as {@code member promote} */
    public V2Etcdctl(ProcessContext processContext, OutputBuffer out, OutputBuffer err, Predicate<String> isV3Command) {
        this.isV3Command = isV3Command;
        this.processContext = processContext;
        this.out = out;
        this.err = err;
    }

    /** The v2 command that the arguments name, such as {@code user remove}; empty if they name none. */
    public static Optional<String> commandIn(List<String> arguments) {
        return V2Syntax.command(removePath(new ArrayList<>(arguments))).map(CommandSyntax::path);
    }

    /** Removes the names of the command from the arguments, and returns them. */
    private static String removePath(List<String> arguments) {
        String first = V2Arguments.removeName(V2Syntax.GLOBAL_FLAGS, arguments).orElse("");
        if (first.isEmpty() || V2Syntax.group(first).isEmpty()) {
            return first;
        }
        Optional<String> second = V2Arguments.removeName(V2Syntax.GLOBAL_FLAGS, arguments);
        return second.isEmpty() || isHelp(second.get()) ? first : first + " " + second.get();
    }

    private static boolean isHelp(String name) {
        return name.equals("help") || name.equals("h");
    }

    /** Runs a command line and returns its exit code. */
    public int run(List<String> arguments) throws InterruptedException {
        List<String> rest = new ArrayList<>(arguments);
        String first = removePath(rest);
        String path = isHelp(first) ? removePath(rest) : first;
        Optional<CommandSyntax> command = V2Syntax.command(path);
        if (command.isEmpty() && V2Syntax.group(path).isEmpty()) {
            err.line("No help topic for '" + path.substring(path.indexOf(' ') + 1) + "'")
                    .flush();
            if (isV3Command.test(path)) {
                err.line("Hint: \"" + path
                                + "\" is a command of the v3 API; run \"unset ETCDCTL_API\" and call etcdctl")
                        .flush();
            }
            return V2ExitCode.UNKNOWN_COMMAND.number();
        }
        List<Flag> flags = new ArrayList<>(V2Syntax.GLOBAL_FLAGS);
        if (command.isPresent()) {
            flags.addAll(command.get().flags());
        }
        ParsedArguments parsed;
        try {
            parsed = V2Arguments.parse(flags, rest);
        } catch (UsageException error) {
            out.line("Incorrect Usage: " + error.text()).line("");
            out.print(V2Syntax.page(path)).flush();
            err.line(error.text()).flush();
            return V2ExitCode.ERROR.number();
        }
        if (parsed.isTrue("version")) {
            out.line("etcdctl version: " + RELEASE)
                    .line("API version: 2")
                    .line(BuildInfo.current().line())
                    .flush();
        } else if (command.isEmpty() || isHelp(first) || parsed.isTrue("help")) {
            out.print(V2Syntax.page(path)).flush();
        } else {
            return run(path, parsed);
        }
        return 0;
    }

    private int run(String path, ParsedArguments arguments) throws InterruptedException {
        try (RunningCommand command = new RunningCommand(arguments, processContext, out, err);
                V2Context context = new V2Context(command)) {
            switch (path.indexOf(' ') < 0 ? path : path.substring(0, path.indexOf(' '))) {
                case "member", "cluster-health" -> new V2MemberCommands(context).run(path);
                case "auth", "user", "role" -> new V2AuthCommands(context).run(path);
                case "backup" -> backUp(context);
                case "import" -> new V2ImportCommand(context).run();
                default -> new V2KeyCommands(context).run(path);
            }
            return 0;
        } catch (V2CallException failure) {
            return report(V2Context.error("", failure));
        } catch (ExitException exit) {
            return report(exit);
        }
    }

    private int report(ExitException exit) {
        if (!exit.text().isEmpty()) {
            err.line(exit.text()).flush();
        }
        return exit.status();
    }

    /**
     * Parses command lines in the notation of Go's package {@code flag}, which the v2 commands use. Unlike in v3, every
     * flag may have one dash or two, and shorthands can't be combined.
     */
    private static final class V2Arguments {
        private static final String DASHES = "--";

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
         * Removes the first argument that is neither a flag nor the value of one, and returns it. An unknown flag
         * counts as one with a value.
         */
        static Optional<String> removeName(List<Flag> flags, List<String> arguments) {
            int index = 0;
            while (index < arguments.size() && !arguments.get(index).equals(DASHES)) {
                String argument = arguments.get(index);
                if (!ArgumentScanner.isFlag(argument)) {
                    return Optional.of(arguments.remove(index));
                }
                Optional<Flag> flag = find(flags, name(argument));
                boolean takesNext = argument.indexOf('=') < 0
                        && (flag.isEmpty() || flag.get().takesValue());
                index += takesNext ? 2 : 1;
            }
            return Optional.empty();
        }

        /** Records the value of a flag, and returns how many of the following arguments belong to it. */
        private static int addFlag(List<Flag> flags, String argument, List<String> rest, Map<String, String> values) {
            String name = name(argument);
            Flag flag =
                    find(flags, name).orElseThrow(() -> new UsageException("flag provided but not defined: -" + name));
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

    /** {@code backup}: copies the data directory of a member, which may be a running Pharos. */
    private static void backUp(V2Context context) {
        ParsedArguments arguments = context.arguments();
        Location from = location(arguments, "data-dir", "wal-dir");
        Location to = location(arguments, "backup-dir", "backup-wal-dir");
        try {
            DataDirCopy.runEvenIfLive(from, to, context.command().progress());
        } catch (UncheckedIOException failure) {
            throw ExitException.error(FileErrorText.of(failure));
        }
    }

    private static Location location(ParsedArguments arguments, String dataDir, String walDir) {
        String directory = arguments
                .optionalString(dataDir)
                .orElseThrow(() -> ExitException.error("backup requires a directory in --" + dataDir));
        return new Location(
                RawProcessArguments.path(directory),
                arguments.optionalString(walDir).map(RawProcessArguments::path));
    }
}
