package dev.pharos.cli.etcd;

import dev.pharos.cli.etcd.v2.V2Etcdctl;
import dev.pharos.cli.frame.ArgumentParser;
import dev.pharos.cli.frame.ArgumentParser.UsageException;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandFinder.Found;
import dev.pharos.cli.frame.CommandLineProgram;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.ProcessContext;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.output.ResponseFormat.UnsupportedFormatException;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The program {@code etcdctl}, from its arguments to its exit code. An instance is used once.
 *
 * <pre>
 *   arguments --CommandFinder--&gt; command --ArgumentParser--&gt; ParsedArguments --Command.run--&gt; exit code
 *                   |                             |                                |
 *            unknown command            usage error: help page        ExitException: one line on stderr
 * </pre>
 *
 * <p>Scripts depend on the output, the messages and the exit codes of etcd's tool, so these are the same here, and
 * advice goes into a separate hint line. Most runs are shorter than the start of the JVM. That is why the command is
 * found by its name first, and only then are its classes loaded and its flags parsed. A command gets everything else
 * from {@link RunningCommand}, and fails by throwing an exception, which {@link #report} turns into an exit code.
 *
 * <p>With {@code ETCDCTL_API=2}, {@link V2Etcdctl} gets the arguments instead.
 */
public final class Etcdctl extends CommandLineProgram {
    private final ProcessContext processContext;

    public Etcdctl(ProcessContext processContext) {
        super(processContext);
        this.processContext = processContext;
    }

    @Override
    protected int execute(List<String> arguments) throws InterruptedException {
        String api = processContext.environment().getOrDefault(CommonFlags.API_VARIABLE, "");
        return switch (api) {
            case "", "3" -> executeV3(arguments);
            case "2" -> new V2Etcdctl(processContext, out(), err(), Etcdctl::isV3Command).run(arguments);
            default ->
                printError(ExitException.error(
                        "unsupported API version " + api + "; set " + CommonFlags.API_VARIABLE + " to 2 or 3"));
        };
    }

    private static boolean isV3Command(String path) {
        return CommandRegistry.PATHS.contains(path)
                || !CommandRegistry.FINDER.subcommands(path).isEmpty();
    }

    private int executeV3(List<String> arguments) throws InterruptedException {
        Found found;
        try {
            found = CommandRegistry.FINDER.find(arguments);
        } catch (UsageException unknown) {
            String text = unknown.text() + "\nRun 'etcdctl --help' for usage.";
            return printError(v2Advice(arguments).orElseGet(() -> ExitException.error(text)));
        }
        if (found.path().equals("help")) {
            return help(found.rest());
        }
        if (CommandRegistry.PATHS.contains(found.path())) {
            return runCommand(found);
        }
        return v2Advice(arguments).map(this::printError).orElseGet(() -> groupHelp(found));
    }

    /** Says how to get a command that only v2 has. Running it instead would touch keys that v3 commands don't see. */
    private static Optional<ExitException> v2Advice(List<String> arguments) {
        return V2Etcdctl.commandIn(arguments)
                .filter(path -> !CommandRegistry.PATHS.contains(path))
                .map(path -> ExitException.error("\"" + path + "\" is a command of the v2 API, whose data is separate"
                        + " from that of v3; to use it, run \"export ETCDCTL_API=2\" first, or call etcdctlv2"));
    }

    private int help(List<String> topic) {
        String path = "";
        try {
            path = CommandRegistry.FINDER.find(topic).path();
        } catch (UsageException unknown) {
            err().line("Unknown help topic [`" + String.join(" ", topic) + "`]").flush();
        }
        return printPage(EtcdctlHelp.page(path).orElseGet(EtcdctlHelp::root));
    }

    /** A group without a command prints its help; without any arguments, that of the program. */
    private int groupHelp(Found found) {
        String page = EtcdctlHelp.page(found.path()).orElseGet(EtcdctlHelp::root);
        try {
            ArgumentParser.parse(withCommonFlags(CommandRegistry.groupFlags(found.path())), found.rest());
        } catch (UsageException unknown) {
            return printUsageError(unknown, page);
        }
        return printPage(page);
    }

    private int printUsageError(UsageException error, String page) {
        out().print(page).line("").flush();
        err().line("Error: " + error.text()).flush();
        return ExitCode.ERROR.number();
    }

    private static List<Flag> withCommonFlags(List<Flag> own) {
        List<Flag> flags = new ArrayList<>(own);
        flags.add(Flag.HELP);
        flags.addAll(CommonFlags.FLAGS);
        return flags;
    }

    private int runCommand(Found found) throws InterruptedException {
        Command command = CommandRegistry.command(found.path());
        ParsedArguments arguments;
        try {
            arguments = ArgumentParser.parse(withCommonFlags(command.syntax().flags()), found.rest());
        } catch (UsageException error) {
            return printUsageError(error, EtcdctlHelp.usage(command.syntax()));
        }
        return arguments.isTrue("help") ? printPage(EtcdctlHelp.command(command.syntax())) : run(command, arguments);
    }

    @Override
    protected int report(RuntimeException failure, Command command, RunningCommand runningCommand)
            throws InterruptedException {
        if (failure instanceof ExitException exit) {
            int status = printError(exit);
            if (exit.getCause() instanceof CallFailedException call) {
                runningCommand.printHint(call, command.syntax().path());
            }
            return status;
        }
        if (failure instanceof UsageException error) {
            return printUsageError(error, EtcdctlHelp.usage(command.syntax()));
        }
        if (failure instanceof UnsupportedFormatException unsupported) {
            return printError(new ExitException(ExitCode.BAD_FEATURE, String.valueOf(unsupported.getMessage())));
        }
        throw failure;
    }
}
