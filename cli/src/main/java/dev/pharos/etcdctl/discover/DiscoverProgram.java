package dev.pharos.etcdctl.discover;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.etcdctl.arguments.ArgumentParser;
import dev.pharos.etcdctl.arguments.Flag;
import dev.pharos.etcdctl.arguments.ParsedArguments;
import dev.pharos.etcdctl.arguments.UsageException;
import dev.pharos.etcdctl.runtime.Command;
import dev.pharos.etcdctl.runtime.CommandLineProgram;
import dev.pharos.etcdctl.runtime.CommonFlags;
import dev.pharos.etcdctl.runtime.ExitCode;
import dev.pharos.etcdctl.runtime.ExitException;
import dev.pharos.etcdctl.runtime.ProcessContext;
import dev.pharos.etcdctl.runtime.RunningCommand;
import dev.pharos.etcdctl.text.ByteText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The program {@code pharos-discover}, from its arguments to its exit code. An instance is used once. */
public final class DiscoverProgram extends CommandLineProgram {
    static final String NAME = "pharos-discover";

    public DiscoverProgram(ProcessContext processContext) {
        super(processContext);
    }

    @Override
    protected int execute(List<String> arguments) throws InterruptedException {
        List<String> rest = new ArrayList<>(arguments);
        int index = commandIndex(rest);
        if (index >= 0 && rest.get(index).equals("help")) {
            rest.remove(index);
            index = commandIndex(rest);
            return index < 0 ? printPage(DiscoverHelp.root()) : help(rest.get(index));
        }
        if (index < 0) {
            return printPage(DiscoverHelp.root());
        }
        String name = rest.remove(index);
        if (!DiscoverCommands.NAMES.contains(name)) {
            return unknownCommand(name);
        }
        Command command = DiscoverCommands.named(name);
        try {
            ParsedArguments parsed = parse(command, rest);
            return parsed.isTrue(DiscoverCommands.HELP.name()) ? help(name) : run(command, parsed);
        } catch (UsageException error) {
            return printError(
                    ExitException.badArguments(error.text() + "; run '" + NAME + " " + name + " --help' for usage"));
        }
    }

    private int unknownCommand(String name) {
        return printError(
                ExitException.badArguments("unknown command " + name + "; run '" + NAME + " --help' for a list"));
    }

    /** The index of the first argument that is neither a flag nor the value of a flag; -1 if there is none. */
    private static int commandIndex(List<String> arguments) {
        int index = 0;
        while (index < arguments.size()) {
            String argument = arguments.get(index);
            if (!argument.startsWith("-")) {
                return index;
            }
            boolean takesNext = DiscoverCommands.COMMON_FLAGS.stream()
                    .anyMatch(flag -> flag.takesValue()
                            && (argument.equals("--" + flag.name()) || argument.equals("-" + flag.shorthand())));
            index += takesNext ? 2 : 1;
        }
        return -1;
    }

    private int help(String name) {
        return DiscoverCommands.NAMES.contains(name)
                ? printPage(DiscoverHelp.command(DiscoverCommands.named(name).syntax()))
                : unknownCommand(name);
    }

    private static ParsedArguments parse(Command command, List<String> arguments) {
        List<Flag> flags = new ArrayList<>(command.syntax().flags());
        flags.add(DiscoverCommands.HELP);
        flags.addAll(DiscoverCommands.COMMON_FLAGS);
        ParsedArguments parsed = ArgumentParser.parse(flags, arguments);
        // The code that connects reads all common flags of etcdctl, also those that this program doesn't accept.
        Map<String, String> defaults = new HashMap<>(parsed.defaults());
        CommonFlags.FLAGS.forEach(flag -> defaults.putIfAbsent(flag.name(), flag.defaultValue()));
        return new ParsedArguments(parsed.values(), defaults, parsed.positional(), parsed.countAfterDashes());
    }

    @Override
    protected int report(RuntimeException failure, Command command, RunningCommand runningCommand) {
        if (failure instanceof ExitException exit) {
            return printError(exit);
        }
        String message = ByteText.ofUnicode(String.valueOf(failure.getMessage()));
        if (failure instanceof IllegalArgumentException) {
            return printError(ExitException.badArguments(message));
        }
        if (failure instanceof CallFailedException || failure instanceof IllegalStateException) {
            return printError(new ExitException(ExitCode.ERROR, message));
        }
        throw failure;
    }
}
