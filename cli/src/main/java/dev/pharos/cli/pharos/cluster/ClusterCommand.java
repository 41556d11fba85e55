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
            Runs a cluster on this machine. All is in one folder, DIR: DIR/NAME/data has the data of a member,
            DIR/NAME/log its log, and DIR/removed the files of former members.
            ". DIR/env" points etcdctl and the other clients at the cluster.
            A command succeeds if what you asked for is so. You can repeat it, but name the member for add and join.""";

    /** The flags of all commands. */
    public static final List<Flag> FLAGS = List.of(
            Flag.string("dir", "pharos-cluster", "the folder; or PHAROS_CLUSTER_DIR")
                    .withShorthand('d'),
            Flag.integer("port", "23790", "first port for new members, if it is free; or PHAROS_CLUSTER_PORT")
                    .withShorthand('p'),
            Flag.duration("wait", "3m", "how long to wait for members, or for the cluster to agree")
                    .withShorthand('w'),
            CommonFlags.OUTPUT);

    private static final String START = """
            Creates a cluster, or starts the members that don't run
            A new cluster has COUNT members (3; at most 7), m1 and so on. They get the FLAGs at every start.""";

    private static final Flag LEARNER =
            Flag.bool("learner", "the member stays a learner, without a vote, until you promote it");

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
                        Flag.bool("secure", "with TLS and a user root; certificates and password are in DIR/security")),
                command("status", "", "Shows the members", (cluster, none) -> cluster.status()),
                command(
                        "endpoints",
                        "",
                        "Prints the members' addresses, for --endpoints",
                        (cluster, none) -> cluster.endpoints()),
                command(
                        "stop",
                        "[NAME...]",
                        "Stops all members, or these",
                        (cluster, names) -> cluster.processes().stop(cluster.named(names))),
                command(
                        "restart",
                        "[NAME...]",
                        "Restarts all members, or these, one after the other",
                        (cluster, names) -> cluster.processes().restart(cluster.named(names))),
                command(
                        "kill",
                        "NAME...",
                        "Ends members at once (SIGKILL); nothing acknowledged is lost",
                        (cluster, names) -> cluster.processes().kill(cluster.named(names))),
                command(
                        "pause",
                        "NAME...",
                        "Freezes members (SIGSTOP)",
                        (cluster, names) -> cluster.processes().signal(cluster.named(names), "STOP", "is frozen")),
                command(
                        "resume",
                        "NAME...",
                        "Lets frozen members go on",
                        (cluster, names) -> cluster.processes().signal(cluster.named(names), "CONT", "goes on")));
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
                        "Adds a member to a cluster of Pharos or etcd that was started otherwise",
                        ClusterOperations::join,
                        LEARNER),
                command(
                        "promote",
                        "NAME",
                        "Makes a voter of a learner, once it has caught up",
                        (cluster, names) -> cluster.promote(names.get(0))),
                command(
                        "remove",
                        "NAME",
                        "Removes a member; its data is kept in DIR/removed",
                        (cluster, names) -> cluster.remove(names.get(0))),
                command(
                        "replace",
                        "NAME",
                        "Removes a dead member, and adds a new one in its place",
                        (cluster, names) -> cluster.replace(names.get(0))));
    }

    private static Stream<Command> forRecovery() {
        return Stream.of(
                command(
                        "restore",
                        "BACKUP [COUNT]",
                        """
                                Starts the stopped cluster, or a new one, from a backup
                                BACKUP is the directory or s3://BUCKET/FOLDER of pharos backup, or a file of
                                etcdctl snapshot save. The former data is kept in DIR/removed.""",
                        ClusterOperations::restore,
                        BackupCommands.TO_MOMENT,
                        BackupCommands.KEY_FILE,
                        BackupCommands.LEASE_WAIT),
                command(
                        "recover",
                        "[NAME...]",
                        """
                                Goes on after the majority of the members is lost for ever; it shows the loss, and asks
                                It compares the data of all members, or of these, and builds all members anew from
                                the most complete. For a cluster on several machines, run it with --data-dir on a
                                survivor's. See docs/operate/recovery.md.""",
                        ClusterOperations::recover,
                        Flag.string("data-dir", "", "recover the stopped member in this directory, in place of DIR"),
                        Flag.string("wal-dir", "", "that member's --wal-dir, if it has one"),
                        Flag.string("from", "", "a continuous backup, which is used if it has more writes"),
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
        ClusterDirectory folder = new ClusterDirectory(RawProcessArguments.path(setting(command, "dir")));
        try (ClusterOperations cluster = new ClusterOperations(command, folder, Integer.parseInt(port))) {
            if (!Set.of("start", "join", "restore").contains(syntax.path())
                    && folder.members().isEmpty()) {
                throw new IllegalStateException(
                        "there is no cluster in " + folder.root() + "; start one, or name its folder with --dir");
            }
            if (Set.of("status", "endpoints").contains(syntax.path())) {
                action.run(cluster, arguments);
                return;
            }
            change(command, folder, cluster, arguments);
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
            throw ExitException.badArguments("--data-dir takes neither names of members nor -o json");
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
            RunningCommand command, ClusterDirectory folder, ClusterOperations cluster, List<String> arguments)
            throws IOException, InterruptedException {
        Path file = Files.createDirectories(folder.root()).resolve("lock");
        try (FileChannel lock = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                command.printDiagnostic("waiting for another command that changes this cluster");
                if (!ClusterCalls.await(command.arguments().duration("wait"), () -> lock.tryLock() != null)) {
                    throw new IllegalStateException("another command still changes the cluster in " + folder.root());
                }
            }
            folder.completeSuccession().forEach(command::printDiagnostic);
            action.run(cluster, arguments);
            if (!folder.isSecure() || Files.exists(folder.variables())) {
                folder.saveVariables();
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
            throw ExitException.badArguments("--" + flag + " is empty");
        }
        return value;
    }
}
