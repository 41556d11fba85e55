package dev.pharos.cli.pharos.cluster;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Confirmation;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.backup.BackupCommands;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.recovery.archive.WorkDirectory;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.ByteText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A command of {@code pharos cluster}. */
public final class ClusterCommand implements Command {
    public static final String SUMMARY = """
            Runs a cluster on this machine. All files are in one directory, DIR: a member's data is in DIR/NAME/data,
            its log is DIR/NAME/log, and the files of former members are in DIR/removed.
            ". DIR/env" points etcdctl and the other clients at the cluster.
            Commands are idempotent, but add and join create another member each time unless you specify a NAME.""";

    /** The flags of all commands. */
    public static final List<Flag> FLAGS = List.of(
            Flag.string("dir", "pharos-cluster", "cluster directory; also set by PHAROS_CLUSTER_DIR")
                    .withShorthand('d'),
            Flag.integer("port", "23790", "first port to try for new members; also set by PHAROS_CLUSTER_PORT")
                    .withShorthand('p'),
            Flag.duration("wait", "3m", "timeout for members to start and for membership changes")
                    .withShorthand('w'),
            CommonFlags.OUTPUT);

    private static final String START = """
            Creates a cluster, or starts its stopped members
            A new cluster has COUNT members (default 3, at most 7), named m1, m2, ... FLAGs apply at every start.""";

    private static final Flag LEARNER =
            Flag.bool("learner", "keep the member a non-voting learner until you promote it");

    /** What a command does with its arguments. */
    private interface Action {
        void run(ClusterOperations cluster, List<String> arguments) throws IOException, InterruptedException;
    }

    private final CommandSyntax syntax;
    private final Action action;

    private ClusterCommand(CommandSyntax syntax, Action action) {
        this.syntax = syntax;
        this.action = action;
    }

    private static Command command(String name, String arguments, String summary, Action action, Flag... flags) {
        return new ClusterCommand(new CommandSyntax(name, arguments, summary, flags), action);
    }

    /** Returns all commands, in the order of the help page. */
    public static List<Command> all() {
        return Stream.of(forProcesses(), forMembership(), forRecovery())
                .flatMap(group -> group)
                .toList();
    }

    private static Stream<Command> forProcesses() {
        return Stream.of(
                command(
                        "start",
                        "[COUNT | NAME...] [-- FLAG...]",
                        START,
                        ClusterOperations::start,
                        Flag.bool("secure", "enable TLS and authentication; the secrets are stored in DIR/security")),
                command("status", "", "Shows the status of the members", (cluster, none) -> cluster.status()),
                command(
                        "endpoints",
                        "",
                        "Prints the members' addresses, for --endpoints",
                        (cluster, none) -> cluster.endpoints()),
                command(
                        "stop",
                        "[NAME...]",
                        "Stops the named members, or all members",
                        (cluster, names) -> cluster.processes().stop(cluster.named(names))),
                command(
                        "restart",
                        "[NAME...]",
                        "Restarts the named members, or all members, one at a time",
                        (cluster, names) -> cluster.processes().restart(cluster.named(names))),
                command(
                        "kill",
                        "NAME...",
                        "Kills members (SIGKILL); no acknowledged write is lost",
                        (cluster, names) -> cluster.processes().kill(cluster.named(names))),
                command(
                        "pause",
                        "NAME...",
                        "Freezes members (SIGSTOP)",
                        (cluster, names) -> cluster.processes().signal(cluster.named(names), "STOP", "is frozen")),
                command(
                        "resume",
                        "NAME...",
                        "Resumes frozen members (SIGCONT)",
                        (cluster, names) -> cluster.processes().signal(cluster.named(names), "CONT", "is running")));
    }

    private static Stream<Command> forMembership() {
        return Stream.of(
                command(
                        "add",
                        "[NAME]",
                        "Adds a member to the running cluster, and starts it",
                        ClusterOperations::add,
                        LEARNER),
                command(
                        "join",
                        "HOST:PORT [NAME]",
                        "Adds a member to a Pharos or etcd cluster that this command does not manage",
                        ClusterOperations::join,
                        LEARNER),
                command(
                        "promote",
                        "NAME",
                        "Promotes a learner to a voting member once it has caught up",
                        (cluster, names) -> cluster.promote(names.get(0))),
                command(
                        "remove",
                        "NAME",
                        "Removes a member; its data is kept in DIR/removed",
                        (cluster, names) -> cluster.remove(names.get(0))),
                command(
                        "replace",
                        "NAME",
                        "Removes a dead member, and adds a new member in its place",
                        (cluster, names) -> cluster.replace(names.get(0))));
    }

    private static Stream<Command> forRecovery() {
        return Stream.of(
                command(
                        "restore",
                        "BACKUP [COUNT]",
                        """
                                Restores a backup into the stopped cluster, or into a new cluster, and starts it
                                BACKUP is a directory or s3://BUCKET/PREFIX written by pharos backup, or a file from
                                etcdctl snapshot save. The old data is kept in DIR/removed.""",
                        ClusterOperations::restore,
                        BackupCommands.TO_MOMENT,
                        BackupCommands.KEY_FILE,
                        BackupCommands.LEASE_WAIT),
                command(
                        "recover",
                        "[NAME...]",
                        """
                                Rebuilds the cluster after a majority of its members is permanently lost
                                Compares the data of the named members, or of all members, reports which writes may be
                                lost, and asks for confirmation. Then rebuilds all members from the most complete data.
                                For a cluster on several machines, run it with --data-dir on a surviving member.
                                See docs/operate/recovery.md.""",
                        ClusterOperations::recover,
                        Flag.string("data-dir", "", "recover the stopped member in this data directory, not DIR"),
                        Flag.string("wal-dir", "", "WAL directory of that member, if it is separate"),
                        Flag.string("from", "", "continuous backup to use if it has writes that the members lack"),
                        BackupCommands.KEY_FILE,
                        BackupCommands.LEASE_WAIT,
                        Confirmation.DRY_RUN,
                        Confirmation.YES));
    }

    @Override
    public CommandSyntax syntax() {
        return syntax;
    }

    @Override
    public void run(RunningCommand command) throws IOException, InterruptedException {
        List<String> arguments =
                command.positional().stream().map(ByteText::toUnicode).toList();
        if (!fitsUsage(arguments.size())) {
            throw ExitException.badArguments(
                    ("usage: pharos cluster " + syntax.path() + " " + syntax.arguments()).strip());
        }
        boolean isJson = CommonFlags.isJsonOutput(command.arguments());
        if (syntax.path().equals("recover") && command.arguments().isSet("data-dir")) {
            recoverInPlace(command);
            return;
        }
        String port = setting(command, "port");
        if (!port.matches("[1-9][0-9]{0,4}") || Integer.parseInt(port) >= 65_535) {
            throw ExitException.badArguments("--port must be from 1 to 65534, not " + port);
        }
        ClusterDirectory directory = new ClusterDirectory(RawProcessArguments.path(setting(command, "dir")));
        try (ClusterOperations cluster = new ClusterOperations(command, directory, Integer.parseInt(port))) {
            if (!Set.of("start", "join", "restore").contains(syntax.path())
                    && directory.members().isEmpty()) {
                throw new IllegalStateException(
                        "there is no cluster in " + directory.root() + "; start one, or specify its --dir");
            }
            if (Set.of("status", "endpoints").contains(syntax.path())) {
                action.run(cluster, arguments);
                return;
            }
            change(command, directory, cluster, arguments);
            if (isJson) {
                cluster.showMembers();
            }
        }
    }

    /** In the usage line, words in brackets are optional, and three dots allow any number of further arguments. */
    private boolean fitsUsage(int count) {
        String usage = syntax.arguments();
        return count >= countWords(usage.replaceAll("\\[.*?]", ""))
                && (usage.contains("...") || count <= countWords(usage));
    }

    private static int countWords(String text) {
        return text.isBlank() ? 0 : text.strip().split(" +", -1).length;
    }

    private static void recoverInPlace(RunningCommand command) throws IOException, InterruptedException {
        if (!command.positional().isEmpty() || CommonFlags.isJsonOutput(command.arguments())) {
            throw ExitException.badArguments("--data-dir cannot be combined with member names or -o json");
        }
        DataDir dir = DataDir.at(
                RawProcessArguments.path(command.arguments().string("data-dir")),
                command.arguments().optionalString("wal-dir").map(RawProcessArguments::path));
        try (WorkDirectory work = WorkDirectory.create(command.processContext().environment())) {
            ClusterOperations.newRecovery(
                            command,
                            work,
                            line -> command.out().line(ByteText.ofUnicode(line)).flush())
                    .recoverInPlace(
                            dir,
                            command.arguments().isTrue(Confirmation.DRY_RUN.name())
                                    ? Optional.empty()
                                    : Optional.of(question -> Confirmation.require(command, question)));
        }
    }

    /** Runs the action while no other command changes the cluster. */
    private void change(
            RunningCommand command, ClusterDirectory directory, ClusterOperations cluster, List<String> arguments)
            throws IOException, InterruptedException {
        Path file = Files.createDirectories(directory.root()).resolve("lock");
        try (FileChannel lock = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                command.printDiagnostic("waiting for another command that is changing this cluster");
                if (!ClusterCalls.await(command.arguments().duration("wait"), () -> lock.tryLock() != null)) {
                    throw new IllegalStateException(
                            "another command is still changing the cluster in " + directory.root());
                }
            }
            directory.completeSuccession().forEach(command::printDiagnostic);
            action.run(cluster, arguments);
            if (!directory.isSecure() || Files.exists(directory.variables())) {
                directory.saveVariables();
            }
        }
    }

    private static String setting(RunningCommand command, String flag) {
        String variable = command.processContext()
                .environment()
                .getOrDefault("PHAROS_CLUSTER_" + flag.toUpperCase(Locale.ROOT), "");
        String value = command.arguments().isSet(flag) || variable.isEmpty()
                ? command.arguments().string(flag)
                : variable;
        if (value.isEmpty()) {
            throw ExitException.badArguments("--" + flag + " must not be empty");
        }
        return value;
    }
}
