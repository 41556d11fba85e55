package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.cli.frame.ArgumentParser.UsageException;
import dev.pharos.cli.frame.CommandFinder;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.ShellCompletion;
import dev.pharos.cli.frame.ShellCompletion.CompletionNode;
import dev.pharos.cli.frame.ShellCompletion.CompletionNode.Choice;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.recovery.datadir.DataDirCopy;
import dev.pharos.recovery.datadir.DataDirCopy.Location;
import dev.pharos.recovery.datadir.HashKvReader;
import dev.pharos.recovery.datadir.OfflineDefragmentation;
import dev.pharos.recovery.datadir.SnapshotStatusReader;
import dev.pharos.recovery.datadir.StorageMigration;
import dev.pharos.recovery.datadir.StorageMigration.Force;
import dev.pharos.recovery.datadir.ToolLog.Fields;
import dev.pharos.runtime.process.BuildInfo;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.runtime.text.ProgressLine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The commands of {@code etcdutl} by name, and the flags that all of them have. */
public final class EtcdutlCommands {
    static final String PROGRAM = "etcdutl";
    static final String WRITE_OUT = "write-out";

    private static final String DATA_DIR = "data-dir";
    private static final String WAL_DIR = "wal-dir";
    private static final String BACKUP_DIR = "backup-dir";
    private static final String BACKUP_WAL_DIR = "backup-wal-dir";
    private static final String WITH_V3 = "with-v3";
    private static final String REVISION = "rev";
    private static final String TARGET = "target-version";
    private static final String FORCE = "force";

    public static final List<Flag> GLOBAL_FLAGS =
            List.of(Flag.string(WRITE_OUT, "simple", "set the output format (fields, json, protobuf, simple, table)")
                    .withShorthand('w'));

    /** In alphabetical order, as help pages list them. */
    public static final List<EtcdutlCommand> ALL = List.of(
            EtcdutlCommand.of(
                    "backup",
                    "[flags]",
                    "[legacy] offline backup of etcd directory",
                    EtcdutlCommands::backUp,
                    Flag.string(DATA_DIR, "", "Path to the etcd data dir"),
                    Flag.string(WAL_DIR, "", "Path to the etcd wal dir"),
                    Flag.string(BACKUP_DIR, "", "Path to the backup dir"),
                    Flag.string(BACKUP_WAL_DIR, "", "Path to the backup wal dir"),
                    Flag.bool(WITH_V3, "Backup v3 backend data; it cannot be left out")
                            .withDefault("true")),
            EtcdutlCommand.of(
                    "completion",
                    "[" + String.join("|", ShellCompletion.SHELLS) + "]",
                    "Generate completion script",
                    EtcdutlCommands::printCompletion),
            EtcdutlCommand.of(
                    "defrag",
                    "[flags]",
                    "Defragments the storage of the etcd",
                    EtcdutlCommands::defragment,
                    Flag.string(DATA_DIR, "", "Required. Defragments a data directory not in use by etcd.")),
            EtcdutlCommand.of(
                    "hashkv",
                    "<filename> [flags]",
                    "Prints the KV history hash of a given file",
                    EtcdutlCommands::printHash,
                    Flag.integer(REVISION, "0", "maximum revision to hash (default: latest revision)")),
            EtcdutlCommand.of("help", "[command] [flags]", "Help about any command", EtcdutlCommands::printHelp),
            EtcdutlCommand.of(
                    "migrate",
                    "[flags]",
                    "Migrates schema of etcd data dir files to make them compatible with different etcd version",
                    EtcdutlCommands::migrate,
                    Flag.string(DATA_DIR, "", "Path to the etcd data dir"),
                    Flag.string(
                            TARGET,
                            "",
                            "Target etcd version to migrate contents of data dir. Minimal value 3.5. Format \"X.Y\""
                                    + " for example 3.6."),
                    Flag.bool(
                            FORCE,
                            "Ignore migration failure and forcefully override storage version. Not recommended.")),
            SnapshotRestoreCommand.create(),
            EtcdutlCommand.of(
                    "snapshot status",
                    "<filename> [flags]",
                    "Gets backend snapshot status of a given file",
                    EtcdutlCommands::printStatus),
            EtcdutlCommand.of("version", "[flags]", "Prints the version of etcdutl", EtcdutlCommands::printVersion));

    static final CommandFinder FINDER = new CommandFinder(
            PROGRAM,
            ALL.stream().map(command -> command.syntax().path()).toList(),
            List.of(),
            GLOBAL_FLAGS,
            group -> List.of());

    private static final Map<String, String> GROUP_SUMMARIES = Map.of("snapshot", "Manages etcd node snapshots");

    private EtcdutlCommands() {}

    /** The command with this path; empty for a group of commands. */
    static Optional<EtcdutlCommand> find(String path) {
        return ALL.stream()
                .filter(command -> command.syntax().path().equals(path))
                .findFirst();
    }

    /** Whether there is a command or a group of commands with this path. */
    static boolean exists(String path) {
        return GROUP_SUMMARIES.containsKey(path) || find(path).isPresent();
    }

    /** The summary of an existing command or group. */
    static String summary(String path) {
        return find(path)
                .map(command -> command.syntax().summary())
                .orElseGet(() -> GROUP_SUMMARIES.getOrDefault(path, ""));
    }

    /** The path of a command in a group; either part may be empty. */
    static String join(String group, String name) {
        return (group + " " + name).strip();
    }

    private static void backUp(ParsedArguments arguments, ToolContext context) {
        arguments.requireFlags(DATA_DIR, BACKUP_DIR);
        if (!arguments.isTrue(WITH_V3)) {
            throw ExitException.badArguments("--with-v3=false is not supported since etcd v3.6");
        }
        Location from = location(arguments, DATA_DIR, WAL_DIR);
        Location to = location(arguments, BACKUP_DIR, BACKUP_WAL_DIR);
        DataDirCopy.run(from, to, context.progress());
        Fields fields = new Fields().with(DATA_DIR, from.dataDir()).with(BACKUP_DIR, to.dataDir());
        context.log().info("etcdutl/backup", "copied member", fields);
    }

    private static Location location(ParsedArguments arguments, String dataDir, String walDir) {
        return new Location(
                ToolContext.path(arguments.string(dataDir)),
                arguments.optionalString(walDir).map(ToolContext::path));
    }

    private static void printCompletion(ParsedArguments arguments, ToolContext context) {
        arguments.requirePositional(1);
        String shell = arguments.positional().get(0);
        if (!ShellCompletion.SHELLS.contains(shell)) {
            throw new UsageException(
                    "invalid argument " + GoStringLiterals.quoteUnicode(shell) + " for \"etcdutl completion\"");
        }
        List<CompletionNode> nodes = new ArrayList<>();
        addNode("", nodes);
        List<Choice> commonFlags = new ArrayList<>(Choice.ofFlags(GLOBAL_FLAGS));
        commonFlags.add(new Choice("--help", "help for a command"));
        context.out().print(new ShellCompletion(PROGRAM, nodes, commonFlags).script(shell));
    }

    /** Adds a command, or a group with its commands. */
    private static void addNode(String path, List<CompletionNode> nodes) {
        Optional<EtcdutlCommand> command = find(path);
        List<String> subcommands = command.isPresent() ? List.of() : FINDER.subcommands(path);
        List<Choice> nextArguments = new ArrayList<>();
        for (String name : subcommands) {
            String summary = summary(join(path, name));
            nextArguments.add(new Choice(name, summary));
        }
        if (path.equals("completion")) {
            ShellCompletion.SHELLS.forEach(shell -> nextArguments.add(new Choice(shell, "")));
        }
        List<Flag> flags = command.map(found -> found.syntax().flags()).orElse(List.of());
        List<String> names = List.of(join(PROGRAM, path).split(" ", -1));
        nodes.add(new CompletionNode(names, nextArguments, Choice.ofFlags(flags)));
        subcommands.forEach(name -> addNode(join(path, name), nodes));
    }

    private static void defragment(ParsedArguments arguments, ToolContext context) {
        arguments.requireFlags(DATA_DIR);
        OfflineDefragmentation.run(ToolContext.path(arguments.string(DATA_DIR)), context.log(), context.progress());
    }

    private static void printHash(ParsedArguments arguments, ToolContext context) {
        arguments.requirePositional(1);
        EtcdutlFormat format = EtcdutlFormat.named(arguments.string(WRITE_OUT));
        Path file = ToolContext.path(arguments.positional().get(0));
        context.out().print(format.hash(HashKvReader.read(file, arguments.integer(REVISION))));
    }

    private static void printHelp(ParsedArguments arguments, ToolContext context) {
        Optional<String> page = EtcdutlHelp.page(String.join(" ", arguments.positional()));
        page.ifPresent(context.out()::print);
        if (page.isEmpty()) {
            context.err()
                    .print("Unknown help topic [`" + String.join("` `", arguments.positional()) + "`]\n"
                            + EtcdutlHelp.page("").orElse(""));
        }
    }

    private static void migrate(ParsedArguments arguments, ToolContext context) {
        arguments.requireFlags(DATA_DIR, TARGET);
        StorageMigration.run(
                ToolContext.path(arguments.string(DATA_DIR)),
                arguments.string(TARGET),
                arguments.isTrue(FORCE) ? Force.IF_REJECTED : Force.NEVER,
                context.log(),
                context.progress());
    }

    private static void printStatus(ParsedArguments arguments, ToolContext context) {
        if (arguments.positional().size() != 1) {
            throw ExitException.badArguments("snapshot status requires exactly one argument");
        }
        EtcdutlFormat format = EtcdutlFormat.named(arguments.string(WRITE_OUT));
        Path file = ToolContext.path(arguments.positional().get(0));
        // A script may read the other formats through a terminal, as with "docker exec -t".
        boolean isForPeople = format == EtcdutlFormat.SIMPLE || format == EtcdutlFormat.TABLE;
        ProgressLine progress = isForPeople ? context.progress() : ProgressLine.disabled();
        context.out().print(format.status(SnapshotStatusReader.read(file, progress)));
    }

    /** Prints the release of etcd whose behaviour this is. */
    private static void printVersion(ParsedArguments arguments, ToolContext context) {
        String release = EtcdVersions.SERVER;
        String api = release.substring(0, release.lastIndexOf('.'));
        context.out()
                .print("etcdutl version: " + release + "\nAPI version: " + api + "\n"
                        + BuildInfo.current().line() + "\n");
    }
}
