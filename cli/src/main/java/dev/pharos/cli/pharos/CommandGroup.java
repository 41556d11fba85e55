package dev.pharos.cli.pharos;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ShellCompletion.CompletionNode;
import dev.pharos.cli.frame.ShellCompletion.CompletionNode.Choice;
import dev.pharos.cli.pharos.apps.AppsCommands;
import dev.pharos.cli.pharos.backup.BackupCommands;
import dev.pharos.cli.pharos.backup.RestoreCommand;
import dev.pharos.cli.pharos.backup.UndoCommand;
import dev.pharos.cli.pharos.cluster.ClusterCommand;
import dev.pharos.cli.pharos.cluster.InitCommand;
import dev.pharos.cli.pharos.config.ConfigCommands;
import dev.pharos.cli.pharos.coordination.LockCommands;
import dev.pharos.cli.pharos.coordination.QueueCommands;
import dev.pharos.cli.pharos.operate.DoctorCommand;
import dev.pharos.cli.pharos.operate.QuotaCommands;
import dev.pharos.cli.pharos.operate.TopCommand;
import dev.pharos.cli.pharos.services.ServiceCommands;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.cli.pharos.services.SitesCommand;
import dev.pharos.runtime.text.AlignedColumns;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A subcommand of {@code pharos} that has commands of its own, or is a single one without a name, or both.
 *
 * @param flags the flags that all its commands share
 */
public record CommandGroup(String name, String summary, List<Flag> flags, List<Command> commands) {

    /** Returns the group of this name. The classes of the others are not loaded. */
    static Optional<CommandGroup> named(String name) {
        return switch (name) {
            case "apps" ->
                Optional.of(new CommandGroup(
                        name, AppsCommands.SUMMARY, ServicesContext.CONNECTION_FLAGS, AppsCommands.all()));
            case "services" -> Optional.of(services());
            case "locks" ->
                Optional.of(new CommandGroup(
                        name, LockCommands.SUMMARY, ServicesContext.CONNECTION_FLAGS, LockCommands.all()));
            case "queues" ->
                Optional.of(new CommandGroup(
                        name, QueueCommands.SUMMARY, ServicesContext.CONNECTION_FLAGS, QueueCommands.all()));
            case "sites" -> Optional.of(sites());
            case "config" ->
                Optional.of(new CommandGroup(name, ConfigCommands.SUMMARY, ConfigCommands.FLAGS, ConfigCommands.all()));
            case "cluster" ->
                Optional.of(new CommandGroup(name, ClusterCommand.SUMMARY, ClusterCommand.FLAGS, ClusterCommand.all()));
            case "init" -> Optional.of(single(name, List.of(CommonFlags.OUTPUT), new InitCommand()));
            case "doctor" -> Optional.of(single(name, ServicesContext.FLAGS, new DoctorCommand()));
            case "top" -> Optional.of(single(name, ServicesContext.CONNECTION_FLAGS, new TopCommand()));
            case "quota" -> Optional.of(quota());
            case "backup" ->
                Optional.of(new CommandGroup(name, "", ServicesContext.CONNECTION_FLAGS, BackupCommands.all()));
            case "restore" -> Optional.of(single(name, List.of(CommonFlags.OUTPUT), new RestoreCommand()));
            case "undo" -> Optional.of(single(name, ServicesContext.CONNECTION_FLAGS, UndoCommand.create()));
            default -> Optional.empty();
        };
    }

    private static CommandGroup single(String name, List<Flag> flags, Command command) {
        return new CommandGroup(name, command.syntax().summary(), flags, List.of(command));
    }

    private static CommandGroup quota() {
        return new CommandGroup(
                "quota",
                "Limits users, prefixes and addresses, so that one client cannot disrupt the others.\n"
                        + "Quotas take effect immediately on all members. Requires the role root."
                        + " See docs/operate/quotas.md.",
                ServicesContext.CONNECTION_FLAGS,
                QuotaCommands.all());
    }

    public static CommandGroup services() {
        return new CommandGroup(
                "services",
                "Shows and manages the services in a registry.\n"
                        + "Environment variables such as PHAROS_CREDENTIALS also apply; flags take precedence.",
                ServicesContext.FLAGS,
                ServiceCommands.all());
    }

    private static CommandGroup sites() {
        return new CommandGroup(
                "sites",
                "Shows the links from other sites, and drains this site. Commands act on the site at --endpoints.\n"
                        + "Links run in agents: pharos agent --site b --import a=URLS. See docs/operate/sites.md.",
                ServicesContext.FLAGS,
                SitesCommand.all());
    }

    Optional<Command> command(String path) {
        return commands.stream()
                .filter(command -> command.syntax().path().equals(path))
                .findFirst();
    }

    /** Returns the index of the first argument that is neither a flag nor the value of a flag; -1 if there is none. */
    int commandIndex(List<String> arguments) {
        int index = 0;
        while (index < arguments.size()) {
            String argument = arguments.get(index);
            if (!argument.startsWith("-")) {
                return index;
            }
            boolean takesNext = flags.stream()
                    .anyMatch(flag -> flag.takesValue()
                            && (argument.equals("--" + flag.name()) || argument.equals("-" + flag.shorthand())));
            index += takesNext ? 2 : 1;
        }
        return -1;
    }

    String help() {
        AlignedColumns list = AlignedColumns.indented();
        commands.forEach(command ->
                list.row(command.syntax().path(), command.syntax().summary().split("\n", 2)[0]));
        return """
                %s

                Usage:
                  pharos %s COMMAND [flags]

                Commands:
                %s
                Flags for all commands:
                %s
                Run 'pharos help %2$s COMMAND' for the arguments and flags of a command.
                """.formatted(summary, name, list, Flag.help(flags));
    }

    String help(CommandSyntax syntax) {
        return """
                %s

                Usage:
                  pharos %s %s

                Flags:
                %s
                %s
                """.formatted(
                syntax.summary(),
                name,
                (syntax.path() + " [flags] " + syntax.arguments()).strip(),
                Flag.sortedHelp(syntax.flags()),
                syntax.path().isEmpty()
                        ? "Connection and output flags:\n" + Flag.help(flags).stripTrailing()
                        : "Run 'pharos help " + name + "' for the flags of all commands.");
    }

    /** Returns the group and its commands, for a shell. */
    List<CompletionNode> completion() {
        List<CompletionNode> nodes = new ArrayList<>();
        List<Choice> names = new ArrayList<>();
        for (Command command : commands) {
            CommandSyntax syntax = command.syntax();
            names.add(new Choice(syntax.path(), syntax.summary().split("\n", 2)[0]));
            nodes.add(new CompletionNode(
                    Stream.of("pharos", name, syntax.path())
                            .filter(word -> !word.isEmpty())
                            .toList(),
                    List.of(),
                    Choice.ofFlags(Stream.concat(syntax.flags().stream(), flags.stream())
                            .toList())));
        }
        if (command("").isEmpty()) {
            nodes.add(0, new CompletionNode(List.of("pharos", name), names, Choice.ofFlags(flags)));
        }
        return nodes;
    }
}
