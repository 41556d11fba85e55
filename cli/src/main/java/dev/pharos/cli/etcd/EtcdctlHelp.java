package dev.pharos.cli.etcd;

import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.CompletionNode;
import dev.pharos.cli.frame.CompletionNode.Choice;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.FlagHelp;
import dev.pharos.cli.frame.ShellCompletion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The help pages of {@code etcdctl}. */
final class EtcdctlHelp {
    private static final String PROGRAM = "etcdctl";
    private static final String OPTIONS_NOTE =
            "Use \"etcdctl options\" for a list of global command-line options (applies to all commands).\n";
    static final Flag HELP = Flag.bool("help", "print this help").withShorthand('h');

    private EtcdctlHelp() {}

    /** The page of the program, with all commands. */
    static String root() {
        StringBuilder page = new StringBuilder("A command line client for Pharos and etcd.\n");
        page.append("\nUsage:\n  etcdctl [command]\n\nAvailable Commands:\n");
        appendCommands(page, CommandRegistry.PATHS, "");
        page.append("\nFlags:\n").append(FlagHelp.of(List.of(HELP)));
        return page.append("\nUse \"etcdctl [command] --help\" for more information about a command.\n")
                .append(OPTIONS_NOTE)
                .toString();
    }

    private static String group(String group) {
        StringBuilder page =
                new StringBuilder(CommandRegistry.groupSummary(group).orElse("")).append('\n');
        page.append("\nUsage:\n  etcdctl ").append(group).append(" [command]\n\nAvailable Commands:\n");
        List<String> paths = CommandRegistry.PATHS.stream()
                .filter(path -> path.startsWith(group + " "))
                .toList();
        appendCommands(page, paths, group + " ");
        List<Flag> flags = new ArrayList<>(CommandRegistry.groupFlags(group));
        flags.add(HELP);
        flags.sort(Comparator.comparing(Flag::name));
        page.append("\nFlags:\n").append(FlagHelp.of(flags));
        return page.append("\nUse \"etcdctl ")
                .append(group)
                .append(" [command] --help\" for more information about a command.\n")
                .append(OPTIONS_NOTE)
                .toString();
    }

    private static void appendCommands(StringBuilder page, List<String> paths, String prefix) {
        int width = paths.stream().mapToInt(String::length).max().orElse(0) - prefix.length();
        for (String path : paths) {
            String name = path.substring(prefix.length());
            page.append("  ").append(name).append(" ".repeat(width - name.length() + 2));
            page.append(CommandRegistry.command(path).syntax().summary()).append('\n');
        }
    }

    /** The page of one command. */
    static String command(CommandSyntax syntax) {
        return syntax.summary() + "\n\n" + usageLine(syntax) + examples(syntax) + ownFlags(syntax) + "\n"
                + OPTIONS_NOTE;
    }

    private static String examples(CommandSyntax syntax) {
        StringBuilder examples = new StringBuilder();
        HelpExamples.of(syntax.path())
                .lines()
                .forEach(line ->
                        examples.append(line.isEmpty() ? "" : "  " + line).append('\n'));
        return examples.isEmpty() ? "" : "\nExamples:\n" + examples;
    }

    /** The usage and the flags of a command, as printed after a usage error. */
    static String usage(CommandSyntax syntax) {
        return usageLine(syntax) + ownFlags(syntax);
    }

    private static String usageLine(CommandSyntax syntax) {
        String arguments = syntax.arguments().isEmpty() ? "" : " " + syntax.arguments();
        return "Usage:\n  etcdctl " + syntax.path() + arguments + " [flags]\n";
    }

    private static String ownFlags(CommandSyntax syntax) {
        List<Flag> flags = new ArrayList<>(syntax.flags());
        flags.add(HELP);
        flags.sort(Comparator.comparing(Flag::name));
        return "\nFlags:\n" + FlagHelp.of(flags);
    }

    private static String options() {
        return "The following options can be passed to any command:\n\n" + FlagHelp.of(CommonFlags.FLAGS);
    }

    /** The commands and flags for completion scripts. */
    static ShellCompletion completion() {
        List<CompletionNode> nodes = new ArrayList<>();
        List<Choice> names = new ArrayList<>(subcommands(""));
        names.add(new Choice("help", "Help about any command"));
        names.add(new Choice("options", "Lists the global command-line options"));
        nodes.add(new CompletionNode(List.of(PROGRAM), names, List.of()));
        for (String name : CommandRegistry.FINDER.subcommands("")) {
            if (CommandRegistry.groupSummary(name).isPresent()) {
                nodes.add(new CompletionNode(
                        List.of(PROGRAM, name), subcommands(name), choices(CommandRegistry.groupFlags(name))));
            }
        }
        for (String path : CommandRegistry.PATHS) {
            List<String> commandNames = new ArrayList<>(List.of(PROGRAM));
            commandNames.addAll(List.of(path.split(" ", -1)));
            List<Choice> shells = path.equals("completion")
                    ? ShellCompletion.SHELLS.stream()
                            .map(shell -> new Choice(shell, ""))
                            .toList()
                    : List.of();
            nodes.add(new CompletionNode(
                    commandNames,
                    shells,
                    choices(CommandRegistry.command(path).syntax().flags())));
        }
        List<Flag> commonFlags = new ArrayList<>(CommonFlags.FLAGS);
        commonFlags.add(HELP);
        return new ShellCompletion(PROGRAM, nodes, choices(commonFlags));
    }

    private static List<Choice> subcommands(String path) {
        String prefix = path.isEmpty() ? "" : path + " ";
        return CommandRegistry.FINDER.subcommands(path).stream()
                .map(name -> new Choice(name, summary(prefix + name)))
                .toList();
    }

    private static String summary(String path) {
        return CommandRegistry.groupSummary(path)
                .orElseGet(() -> CommandRegistry.command(path).syntax().summary());
    }

    private static List<Choice> choices(List<Flag> flags) {
        return flags.stream()
                .map(flag -> new Choice("--" + flag.name(), flag.description()))
                .toList();
    }

    /** The page of a command, a group or a help topic; empty if there is none. */
    static Optional<String> page(String path) {
        if (path.isEmpty()) {
            return Optional.of(root());
        }
        if (path.equals("options")) {
            return Optional.of(options());
        }
        if (CommandRegistry.groupSummary(path).isPresent()) {
            return Optional.of(group(path));
        }
        return CommandRegistry.PATHS.contains(path)
                ? Optional.of(command(CommandRegistry.command(path).syntax()))
                : Optional.empty();
    }
}
