package dev.pharos.cli.etcd;

import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ShellCompletion;
import dev.pharos.cli.frame.ShellCompletion.CompletionNode;
import dev.pharos.cli.frame.ShellCompletion.CompletionNode.Choice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The help pages of {@code etcdctl}. */
final class EtcdctlHelp {
    private static final String PROGRAM = "etcdctl";
    private static final String OPTIONS_NOTE =
            "Use \"etcdctl options\" for a list of global command-line options (applies to all commands).\n";

    private EtcdctlHelp() {}

    /** The page of the program, with all commands. */
    static String root() {
        return overview("A command line client for Pharos and etcd.", "", List.of());
    }

    /**
     * The page of the program or of a group.
     *
     * @param prefix the name of the group and a blank; empty for the program
     */
    private static String overview(String summary, String prefix, List<Flag> flags) {
        List<String> paths = CommandRegistry.PATHS.stream()
                .filter(path -> path.startsWith(prefix))
                .toList();
        int width = paths.stream().mapToInt(String::length).max().orElse(0);
        StringBuilder commands = new StringBuilder();
        for (String path : paths) {
            commands.append("  " + path.substring(prefix.length()) + " ".repeat(width - path.length() + 2));
            commands.append(CommandRegistry.command(path).syntax().summary()).append('\n');
        }
        return summary + "\n\nUsage:\n  etcdctl " + prefix + "[command]\n\nAvailable Commands:\n" + commands
                + flagSection(flags) + "\nUse \"etcdctl " + prefix
                + "[command] --help\" for more information about a command.\n" + OPTIONS_NOTE;
    }

    private static String flagSection(List<Flag> flags) {
        return "\nFlags:\n" + Flag.sortedHelp(flags);
    }

    /** The page of one command. */
    static String command(CommandSyntax syntax) {
        return syntax.summary() + "\n\n" + usageLine(syntax) + examples(syntax) + flagSection(syntax.flags()) + "\n"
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
        return usageLine(syntax) + flagSection(syntax.flags());
    }

    private static String usageLine(CommandSyntax syntax) {
        String arguments = syntax.arguments().isEmpty() ? "" : " " + syntax.arguments();
        return "Usage:\n  etcdctl " + syntax.path() + arguments + " [flags]\n";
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
                        List.of(PROGRAM, name), subcommands(name), Choice.ofFlags(CommandRegistry.groupFlags(name))));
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
                    Choice.ofFlags(CommandRegistry.command(path).syntax().flags())));
        }
        List<Flag> commonFlags = new ArrayList<>(CommonFlags.FLAGS);
        commonFlags.add(Flag.HELP);
        return new ShellCompletion(PROGRAM, nodes, Choice.ofFlags(commonFlags));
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

    /** The page of a command, a group or a help topic; empty if there is none. */
    static Optional<String> page(String path) {
        if (path.isEmpty()) {
            return Optional.of(root());
        }
        if (path.equals("options")) {
            return Optional.of(
                    "The following options can be passed to any command:\n\n" + Flag.help(CommonFlags.FLAGS));
        }
        if (CommandRegistry.groupSummary(path).isPresent()) {
            return Optional.of(overview(summary(path), path + " ", CommandRegistry.groupFlags(path)));
        }
        return CommandRegistry.PATHS.contains(path)
                ? Optional.of(command(CommandRegistry.command(path).syntax()))
                : Optional.empty();
    }

    /** Examples for the help pages of commands that need more than a list of flags. */
    static final class HelpExamples {
        private static final Map<String, String> EXAMPLES = Map.ofEntries(
                Map.entry("put", """
                        etcdctl put greeting hello
                        etcdctl put greeting <file            # reads the value from a file
                        etcdctl put -- -key -value            # after two dashes, nothing is a flag
                        """),
                Map.entry("get", """
                        etcdctl get greeting
                        etcdctl get app/ --prefix --keys-only
                        etcdctl get a d                       # keys from a up to, but not including, d
                        etcdctl get greeting --rev=2          # the value at revision 2
                        """),
                Map.entry("auth can-i", """
                        etcdctl auth can-i app read app/config        # prints yes, or no with exit status 1
                        etcdctl auth can-i app write app/ --prefix
                        """),
                Map.entry("del", """
                        etcdctl del greeting
                        etcdctl del app/ --prefix
                        etcdctl del a d --range               # keys from a up to, but not including, d
                        """),
                Map.entry("txn", """
                        etcdctl txn <<END
                        value("greeting") = "hello"
                        mod("greeting") > "1"

                        put greeting world

                        get greeting

                        END

                        The input has three parts: comparisons, requests if all of them are true, and \
                        requests otherwise.
                        An empty line ends each part. You can compare create, mod, version, value and lease \
                        with =, !=, <
                        and >.
                        """),
                Map.entry("watch", """
                        etcdctl watch greeting
                        etcdctl watch app/ --prefix --rev=1   # starts at revision 1
                        etcdctl watch app/ --prefix -- sh -c 'echo "$ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY"'
                        etcdctl watch -i                      # then type, for example: watch app/ --prefix
                        """),
                Map.entry("lease grant", """
                        etcdctl lease grant 30                # prints the lease ID, for put --lease
                        """),
                Map.entry("lock", """
                        etcdctl lock building                 # holds the lock until you press Ctrl-C
                        etcdctl lock building -- sh -c 'make && make install'
                        """),
                Map.entry("elect", """
                        etcdctl elect leader node1            # leads until you press Ctrl-C
                        etcdctl elect --listen leader
                        """),
                Map.entry("member add", """
                        etcdctl member add m2 --peer-urls=http://10.0.0.2:2380 --learner
                        """),
                Map.entry("member update", """
                        etcdctl member update 8e9e05c52164694d --peer-urls=http://10.0.0.2:2380
                        """),
                Map.entry("user add", """
                        etcdctl user add ann                  # asks for a password
                        etcdctl user add ann --interactive=false <file
                        """),
                Map.entry("role grant-permission", """
                        etcdctl role grant-permission app read greeting
                        etcdctl role grant-permission app readwrite app/ --prefix
                        """),
                Map.entry("snapshot save", """
                        etcdctl --endpoints=10.0.0.1:2379 snapshot save backup.db
                        """),
                Map.entry("downgrade enable", """
                        etcdctl downgrade validate 3.5
                        etcdctl downgrade enable 3.5
                        """),
                Map.entry("make-mirror", """
                        etcdctl make-mirror 10.0.1.1:2379 --prefix=app/ --dest-prefix=copy/
                        """),
                Map.entry("migrate-v2", """
                        etcdctl migrate-v2 --prefix /v2/ --dry-run
                        etcdctl migrate-v2 --prefix /v2/ --watch      # follows the changes until you press Ctrl-C
                        etcdctl migrate-v2 --prefix / --source-endpoints http://10.0.0.1:2379 --hidden /_coreos.com

                        Keys and directories whose names begin with an underscore are hidden: v2 does not list them, so
                        they are copied only if --hidden names them. Empty directories are not copied.
                        """),
                Map.entry("completion", """
                        source <(etcdctl completion bash)
                        etcdctl completion zsh >"${fpath[1]}/_etcdctl"
                        etcdctl completion fish | source
                        etcdctl completion powershell | Out-String | Invoke-Expression
                        """));

        private HelpExamples() {}

        /** The examples of a command; empty if it has none. */
        static String of(String path) {
            return EXAMPLES.getOrDefault(path, "");
        }
    }
}
