package dev.pharos.cli.etcd.v2;

import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.ProcessContext;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.UsageException;
import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.runtime.process.BuildInfo;
import dev.pharos.runtime.process.ExitException;
import java.util.ArrayList;
import java.util.List;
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
                case "backup" -> V2BackupCommand.run(context);
                case "import" -> new V2ImportCommand(context).run();
                default -> new V2KeyCommands(context).run(path);
            }
            return 0;
        } catch (ExitException exit) {
            if (!exit.text().isEmpty()) {
                err.line(exit.text()).flush();
            }
            return exit.status();
        }
    }
}
