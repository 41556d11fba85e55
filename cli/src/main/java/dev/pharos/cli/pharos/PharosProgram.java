package dev.pharos.cli.pharos;

import dev.pharos.cli.frame.ArgumentParser;
import dev.pharos.cli.frame.ArgumentParser.UsageException;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandLineProgram;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.ErrorHint;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.ProcessContext;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.ShellCompletion;
import dev.pharos.cli.frame.ShellCompletion.CompletionNode;
import dev.pharos.cli.frame.ShellCompletion.CompletionNode.Choice;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.PharosException;
import dev.pharos.formats.registry.MalformedValueException;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.UnusableDataDirException;
import dev.pharos.runtime.process.BuildInfo;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.FileErrorText;
import dev.pharos.runtime.text.TerminalText;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The command {@code pharos}, from its arguments to its exit code. An instance is used once. */
public final class PharosProgram extends CommandLineProgram {
    /** All commands. The launcher runs the first three and {@code help} without this program. */
    public static final List<Choice> COMMANDS = List.of(
            new Choice("server", "Starts a member"),
            new Choice("agent", "Serves DNS and the etcd, Consul and Eureka APIs, and registers services"),
            new Choice("demo", "Shows how services survive the loss of members"),
            new Choice("init", "Prepares a production cluster with TLS and authentication"),
            new Choice("cluster", "Changes the members of a cluster, or runs a cluster on this machine"),
            new Choice("apps", "Creates applications with their permissions and credentials"),
            new Choice("services", "Shows and manages services"),
            new Choice("locks", "Shows who holds and who waits for locks and elections, and releases them"),
            new Choice("queues", "Shows queues, dead letters and the lag of topics"),
            new Choice("config", "Publishes shared configuration, and shows which version each instance runs"),
            new Choice("sites", "Shows the links from other sites, and drains this site"),
            new Choice("doctor", "Diagnoses problems in a cluster, an agent or a data directory"),
            new Choice("top", "Shows the busiest users, addresses and prefixes"),
            new Choice("quota", "Manages quotas for users, prefixes and addresses"),
            new Choice("backup", "Runs, lists or verifies a continuous backup"),
            new Choice("restore", "Restores a member or a cluster from a backup"),
            new Choice("undo", "Reverts a change to keys, such as an accidental deletion"),
            new Choice("version", "Prints the version"),
            new Choice("completion", "Prints a shell completion script"),
            new Choice("help", "Shows help for a command"));

    private static final String COMPLETION_HELP = """
            Prints the completion script of pharos for bash, zsh, fish or powershell. To use it in bash:

              source <(pharos completion bash)
            """;

    public PharosProgram(ProcessContext processContext) {
        super(processContext);
    }

    @Override
    protected int execute(List<String> arguments) throws InterruptedException {
        String name = arguments.isEmpty() ? "" : arguments.get(0);
        List<String> rest = new ArrayList<>(arguments.subList(Math.min(1, arguments.size()), arguments.size()));
        if (name.equals("version")
                || (rest.equals(List.of("--version"))
                        && CommandGroup.named(name).isPresent())) {
            return printPage(BuildInfo.current().line() + "\netcd API Version: " + EtcdVersions.SERVER
                    + "\nData Format: " + DataDir.FORMAT + "\nJava Version: " + Runtime.version() + "\n");
        }
        if (name.equals("completion")) {
            return complete(rest);
        }
        Optional<CommandGroup> group = CommandGroup.named(name);
        return group.isPresent() ? execute(group.get(), rest) : unknownCommand(name, "pharos help");
    }

    private int execute(CommandGroup group, List<String> arguments) throws InterruptedException {
        Optional<Command> single = group.command("");
        int index = group.commandIndex(arguments);
        if (single.isPresent()
                && (index < 0
                        || arguments.get(index).isEmpty()
                        || group.command(arguments.get(index)).isEmpty())) {
            return execute(group, single.get(), arguments);
        }
        if (index >= 0 && arguments.get(index).equals("help")) {
            arguments.set(index, "--help");
            index = group.commandIndex(arguments);
        }
        if (index < 0) {
            return printPage(group.help());
        }
        String name = arguments.remove(index);
        Optional<Command> command = group.command(name);
        return command.isPresent()
                ? execute(group, command.get(), arguments)
                : unknownCommand(name, "pharos help " + group.name());
    }

    private int execute(CommandGroup group, Command command, List<String> arguments) throws InterruptedException {
        CommandSyntax syntax = command.syntax();
        List<Flag> flags = new ArrayList<>(syntax.flags());
        flags.add(Flag.HELP);
        flags.addAll(group.flags());
        try {
            ParsedArguments parsed = ArgumentParser.parse(flags, command.normalize(arguments));
            return parsed.isTrue("help") ? printPage(group.help(syntax)) : run(command, parsed);
        } catch (UsageException error) {
            return printError(ExitException.badArguments(error.text() + "; run 'pharos help "
                    + (group.name() + " " + syntax.path()).strip() + "' for usage"));
        }
    }

    private int unknownCommand(String name, String help) {
        return printError(ExitException.badArguments("unknown command " + name + "; run '" + help + "' for a list"));
    }

    private int complete(List<String> arguments) {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            return printPage(COMPLETION_HELP);
        }
        if (arguments.size() != 1 || !ShellCompletion.SHELLS.contains(arguments.get(0))) {
            return printError(
                    ExitException.badArguments("specify one shell: " + String.join(", ", ShellCompletion.SHELLS)));
        }
        List<Choice> shells = ShellCompletion.SHELLS.stream()
                .map(shell -> new Choice(shell, shell))
                .toList();
        List<CompletionNode> nodes = new ArrayList<>(List.of(
                new CompletionNode(List.of("pharos"), COMMANDS, List.of()),
                new CompletionNode(List.of("pharos", "help"), COMMANDS, List.of()),
                new CompletionNode(List.of("pharos", "completion"), shells, List.of())));
        Stream.of("server", "agent", "demo", "version")
                .forEach(name -> nodes.add(new CompletionNode(List.of("pharos", name), List.of(), List.of())));
        COMMANDS.forEach(
                command -> CommandGroup.named(command.text()).ifPresent(group -> nodes.addAll(group.completion())));
        List<Choice> help = Choice.ofFlags(List.of(Flag.HELP));
        return printPage(new ShellCompletion("pharos", nodes, help).script(arguments.get(0)));
    }

    @Override
    protected int report(RuntimeException failure, Command command, RunningCommand runningCommand) {
        if (failure instanceof ExitException exit) {
            return printError(exit);
        }
        if (failure instanceof CallFailedException call) {
            String hint = ErrorHint.of(call);
            return printError(ExitException.error(
                    ByteText.ofUnicode(hint.isEmpty() ? String.valueOf(call.getMessage()) : call.description())
                            + (hint.isEmpty() ? "" : "\n" + hint)));
        }
        String message = ByteText.ofUnicode(TerminalText.lines(String.valueOf(failure.getMessage())));
        if (failure instanceof PharosException
                || failure instanceof IllegalArgumentException
                || failure instanceof IllegalStateException
                || failure instanceof UnusableDataDirException
                || failure instanceof MalformedValueException) {
            return printError(ExitException.error(message));
        }
        if (failure instanceof UncheckedIOException unchecked) {
            return printError(ExitException.error(FileErrorText.of(unchecked)));
        }
        throw failure;
    }
}
