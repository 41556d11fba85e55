package dev.pharos.cli.pharos.cluster;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Confirmation;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.backup.BackupCommands;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.recovery.archive.WorkFolder;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.FileErrorText;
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
    private static final int MANY = Integer.MAX_VALUE;

    /** What a command does with its arguments. */
    private interface Action {
        void run(ClusterOperations cluster, List<String> arguments) throws IOException, InterruptedException;
    }

    private final CommandSyntax syntax;
    private final int minArguments;
    private final int maxArguments;
    private final Action action;

    private ClusterCommand(CommandSyntax syntax, int minArguments, int maxArguments, Action action) {
        this.syntax = syntax;
        this.minArguments = minArguments;
        this.maxArguments = maxArguments;
        this.action = action;
    }

    /** Returns all commands, in the order of the help page. */
    public static List<Command> all() {
        return Stream.of(forProcesses(), forMembership(), forRecovery())
                .flatMap(group -> group)
                .toList();
    }

    private static Stream<Command> forProcesses() {
        return Stream.of(
                new ClusterCommand(
                        new CommandSyntax(
                                "start",
                                "[COUNT | NAME...] [-- FLAG...]",
                                START,
                                Flag.bool(
                                        "secure",
                                        "with TLS and a user root; certificates and password are in DIR/security")),
                        0,
                        MANY,
                        ClusterOperations::start),
                new ClusterCommand(
                        new CommandSyntax("status", "", "Shows the members"),
                        0,
                        0,
                        (cluster, none) -> cluster.status()),
                new ClusterCommand(
                        new CommandSyntax("endpoints", "", "Prints the members' addresses, for --endpoints"),
                        0,
                        0,
                        (cluster, none) -> cluster.endpoints()),
                new ClusterCommand(
                        new CommandSyntax("stop", "[NAME...]", "Stops all members, or these"),
                        0,
                        MANY,
                        (cluster, names) -> cluster.processes().stop(cluster.named(names))),
                new ClusterCommand(
                        new CommandSyntax(
                                "restart", "[NAME...]", "Restarts all members, or these, one after the other"),
                        0,
                        MANY,
                        (cluster, names) -> cluster.processes().restart(cluster.named(names))),
                new ClusterCommand(
                        new CommandSyntax(
                                "kill", "NAME...", "Ends members at once (SIGKILL); nothing acknowledged is lost"),
                        1,
                        MANY,
                        (cluster, names) -> cluster.processes().kill(cluster.named(names))),
                new ClusterCommand(
                        new CommandSyntax("pause", "NAME...", "Freezes members (SIGSTOP)"),
                        1,
                        MANY,
                        (cluster, names) -> cluster.processes().signal(cluster.named(names), "STOP", "is frozen")),
                new ClusterCommand(
                        new CommandSyntax("resume", "NAME...", "Lets frozen members go on"),
                        1,
                        MANY,
                        (cluster, names) -> cluster.processes().signal(cluster.named(names), "CONT", "goes on")));
    }

    private static Stream<Command> forMembership() {
        return Stream.of(
                new ClusterCommand(
                        new CommandSyntax(
                                "add", "[NAME]", "Adds a member to the running cluster, and starts it", LEARNER),
                        0,
                        1,
                        ClusterOperations::add),
                new ClusterCommand(
                        new CommandSyntax(
                                "join",
                                "HOST:PORT [NAME]",
                                "Adds a member to a cluster of Pharos or etcd that was started otherwise",
                                LEARNER),
                        1,
                        2,
                        ClusterOperations::join),
                new ClusterCommand(
                        new CommandSyntax("promote", "NAME", "Makes a voter of a learner, once it has caught up"),
                        1,
                        1,
                        (cluster, names) -> cluster.promote(names.get(0))),
                new ClusterCommand(
                        new CommandSyntax("remove", "NAME", "Removes a member; its data is kept in DIR/removed"),
                        1,
                        1,
                        (cluster, names) -> cluster.remove(names.get(0))),
                new ClusterCommand(
                        new CommandSyntax("replace", "NAME", "Removes a dead member, and adds a new one in its place"),
                        1,
                        1,
                        (cluster, names) -> cluster.replace(names.get(0))));
    }

    private static Stream<Command> forRecovery() {
        return Stream.of(
                new ClusterCommand(
                        new CommandSyntax(
                                "restore",
                                "BACKUP [COUNT]",
                                """
                                Starts the stopped cluster, or a new one, from a backup
                                BACKUP is the directory or s3://BUCKET/FOLDER of pharos backup, or a file of
                                etcdctl snapshot save. The former data is kept in DIR/removed.""",
                                BackupCommands.TO_MOMENT,
                                BackupCommands.KEY_FILE,
                                BackupCommands.LEASE_WAIT),
                        1,
                        2,
                        ClusterOperations::restore),
                new ClusterCommand(
                        new CommandSyntax(
                                "recover",
                                "[NAME...]",
                                """
                                Goes on after the majority of the members is lost for ever; it shows the loss, and asks
                                It compares the data of all members, or of these, and builds all members anew from
                                the most complete. For a cluster on several machines, run it with --data-dir on a
                                survivor's. See docs/operate/recovery.md.""",
                                Flag.string(
                                        "data-dir",
                                        "",
                                        "recover the stopped member in this directory, in place of DIR"),
                                Flag.string("wal-dir", "", "that member's --wal-dir, if it has one"),
                                Flag.string("from", "", "a continuous backup, which is used if it has more writes"),
                                BackupCommands.KEY_FILE,
                                BackupCommands.LEASE_WAIT,
                                Confirmation.DRY_RUN,
                                Confirmation.YES),
                        0,
                        MANY,
                        ClusterOperations::recover));
    }

    @Override
    public CommandSyntax syntax() {
        return syntax;
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> arguments =
                command.positional().stream().map(ByteText::toUnicode).toList();
        if (arguments.size() < minArguments || arguments.size() > maxArguments) {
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
        ClusterFolder folder = new ClusterFolder(RawProcessArguments.path(setting(command, "dir")));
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
                cluster.status();
            }
        } catch (IOException failure) {
            throw ExitException.error(FileErrorText.of(failure));
        }
    }

    private static void recoverInPlace(RunningCommand command) throws InterruptedException {
        if (!command.positional().isEmpty() || CommonFlags.isJsonOutput(command.arguments())) {
            throw ExitException.badArguments("--data-dir takes neither names of members nor -o json");
        }
        DataDir dir = DataDir.at(
                RawProcessArguments.path(command.arguments().string("data-dir")),
                command.arguments().optionalString("wal-dir").map(RawProcessArguments::path));
        try (WorkFolder work = WorkFolder.create(command.processContext().environment())) {
            ClusterOperations.newRecovery(
                            command,
                            work,
                            line -> command.out().line(ByteText.ofUnicode(line)).flush())
                    .recoverInPlace(
                            dir,
                            command.arguments().isTrue(Confirmation.DRY_RUN.name())
                                    ? Optional.empty()
                                    : Optional.of(question -> Confirmation.require(command, question)));
        } catch (IOException failure) {
            throw ExitException.error(FileErrorText.of(failure));
        }
    }

    /** Runs the action while no other command changes the cluster. */
    private void change(RunningCommand command, ClusterFolder folder, ClusterOperations cluster, List<String> arguments)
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
