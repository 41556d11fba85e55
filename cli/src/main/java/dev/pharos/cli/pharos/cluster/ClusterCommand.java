package dev.pharos.cli.pharos.cluster;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Confirmation;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.backup.BackupCommands;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.client.internal.CredentialsFile;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.recovery.archive.WorkDirectory;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.internal.platform.DetachedProcess.State;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A command of {@code pharos cluster}. */
public final class ClusterCommand implements Command {
    public static final String SUMMARY = """
            For a cluster on several machines, use status, add, replace, move, remove, renew and recover. Choose the
            cluster with the --dir from "pharos init", or with its credentials. See docs/operate/production.md.

            "start" runs a cluster on this machine. All files are in DIR: a member's data is in DIR/NAME/data,
            its log is DIR/NAME/log, and the files of former members are in DIR/removed.
            ". DIR/env" points etcdctl and the other clients at the cluster; on Windows, use env.cmd or env.ps1.
            Commands are idempotent, but add and join create another member each time unless you specify a NAME.""";

    private static final String DEFAULT_DIRECTORY = "pharos-cluster";

    /** The flags of all commands. */
    public static final List<Flag> FLAGS = Stream.concat(
                    Stream.of(
                            Flag.string("dir", DEFAULT_DIRECTORY, "cluster directory; also set by PHAROS_CLUSTER_DIR")
                                    .withShorthand('d'),
                            Flag.integer(
                                            "port",
                                            "23790",
                                            "first port to try for new members; also set by PHAROS_CLUSTER_PORT")
                                    .withShorthand('p'),
                            Flag.duration("wait", "3m", "timeout for members to start and for membership changes")
                                    .withShorthand('w')),
                    ServicesContext.CONNECTION_FLAGS.stream())
            .toList();

    private static final String START = """
            Creates a cluster, or starts its stopped members
            A new cluster has COUNT members (default 3, at most 7), named m1, m2, ... FLAGs apply at every start.""";

    private static final Flag LEARNER =
            Flag.bool("learner", "keep the member a non-voting learner until you promote it");

    /** What a command does with its arguments. */
    private interface Action {
        void run(ClusterOperations cluster, List<String> arguments) throws IOException, InterruptedException;
    }

    /** What a command does for a cluster on other machines. */
    private interface RemoteAction {
        void run(RemoteClusterOperations cluster, List<String> arguments) throws IOException, InterruptedException;
    }

    private final CommandSyntax syntax;
    private final Optional<Action> localAction;
    private final Optional<RemoteAction> remoteAction;

    private ClusterCommand(CommandSyntax syntax, Optional<Action> localAction, Optional<RemoteAction> remoteAction) {
        this.syntax = syntax;
        this.localAction = localAction;
        this.remoteAction = remoteAction;
    }

    private static ClusterCommand command(String name, String arguments, String summary, Action action, Flag... flags) {
        return new ClusterCommand(
                new CommandSyntax(name, arguments, summary, flags), Optional.of(action), Optional.empty());
    }

    private static Command remoteCommand(
            String name, String arguments, String summary, RemoteAction action, Flag... flags) {
        return new ClusterCommand(
                new CommandSyntax(name, arguments, summary, flags), Optional.empty(), Optional.of(action));
    }

    private Command orRemotely(RemoteAction action) {
        return new ClusterCommand(syntax, localAction, Optional.of(action));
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
                command("status", "", "Shows the status of the members", (cluster, none) -> cluster.status())
                        .orRemotely((cluster, none) -> cluster.status()),
                command(
                                "endpoints",
                                "",
                                "Prints the members' addresses, for --endpoints",
                                (cluster, none) -> cluster.endpoints())
                        .orRemotely((cluster, none) -> cluster.endpoints()),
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
                        (cluster, names) ->
                                cluster.processes().changeTo(cluster.named(names), State.FROZEN, "is frozen")),
                command(
                        "resume",
                        "NAME...",
                        "Resumes frozen members (SIGCONT)",
                        (cluster, names) ->
                                cluster.processes().changeTo(cluster.named(names), State.RUNNING, "is running")));
    }

    private static Stream<Command> forMembership() {
        return Stream.of(
                command(
                                "add",
                                "[NAME|NAME=HOST]",
                                "Adds a member; starts it on this machine, or writes its directory for another one",
                                ClusterOperations::add,
                                LEARNER)
                        .orRemotely(RemoteClusterOperations::add),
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
                                (cluster, names) -> cluster.promote(names.get(0)))
                        .orRemotely((cluster, names) -> cluster.promote(names.get(0))),
                command(
                                "remove",
                                "NAME",
                                "Removes a member; its directory is kept in DIR/removed",
                                (cluster, names) -> cluster.remove(names.get(0)),
                                Confirmation.YES)
                        .orRemotely((cluster, names) -> cluster.remove(names.get(0))),
                command(
                                "replace",
                                "NAME[=HOST]",
                                "Removes a dead member, and adds a new member in its place",
                                (cluster, names) -> cluster.replace(names.get(0)),
                                Confirmation.YES)
                        .orRemotely((cluster, names) -> cluster.replace(names.get(0))),
                remoteCommand(
                        "move",
                        "NAME=HOST",
                        "Changes the address of a member that keeps its data",
                        (cluster, names) -> cluster.move(names.get(0)),
                        Flag.bool("offline", "only rewrite its directory, for a restore on other machines")),
                remoteCommand(
                        "renew",
                        "[NAME...]",
                        "Issues new certificates for the named members, or all members",
                        RemoteClusterOperations::renew));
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
                        BackupCommands.COUNTERS,
                        BackupCommands.USERS,
                        BackupCommands.LEASE_WAIT),
                command(
                                "recover",
                                "[NAME...]",
                                """
                                Rebuilds the cluster after a majority of its members is permanently lost
                                Compares the data of the named members, or of all members, reports which writes may be
                                lost, and asks for confirmation. Then rebuilds all members from the most complete data.
                                For a cluster on several machines, it names the survivor on which to use --data-dir.
                                See docs/operate/recovery.md.""",
                                ClusterOperations::recover,
                                Flag.string(
                                        "data-dir", "", "recover the stopped member in this data directory, not DIR"),
                                Flag.string("wal-dir", "", "WAL directory of that member, if it is separate"),
                                Flag.string(
                                        "from", "", "continuous backup to use if it has writes that the members lack"),
                                BackupCommands.KEY_FILE,
                                BackupCommands.LEASE_WAIT,
                                Confirmation.DRY_RUN,
                                Confirmation.YES)
                        .orRemotely(RemoteClusterOperations::compareSurvivors));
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
        ClusterDirectory directory = new ClusterDirectory(RawProcessArguments.path(setting(command, "dir")));
        if (isRemote(command, directory)) {
            runRemotely(command, new ProductionClusterDirectory(directory.root()), arguments);
            return;
        }
        Action action = localAction.orElseThrow(() -> ExitException.badArguments(
                "this command needs the directory that pharos init has created; specify it with --dir"));
        String port = setting(command, "port");
        if (!port.matches("[1-9][0-9]{0,4}") || Integer.parseInt(port) >= 65_535) {
            throw ExitException.badArguments("--port must be from 1 to 65534, not " + port);
        }
        try (ClusterOperations cluster = new ClusterOperations(command, directory, Integer.parseInt(port))) {
            if (!Set.of("start", "join", "restore").contains(syntax.path())
                    && directory.members().isEmpty()) {
                throw new IllegalStateException(
                        "there is no cluster in " + directory.root() + "; start one, or specify its --dir");
            }
            if (isReadOnly()) {
                action.run(cluster, arguments);
                return;
            }
            whileLocked(command, directory.root(), () -> {
                directory.completeSuccession().forEach(command::printDiagnostic);
                action.run(cluster, arguments);
                if (!directory.isSecure() || directory.hasVariables()) {
                    directory.saveVariables();
                }
            });
            if (isJson) {
                cluster.showMembers();
            }
        }
    }

    private boolean isReadOnly() {
        return Set.of("status", "endpoints").contains(syntax.path());
    }

    /** Refuses to guess, because a local cluster and a production cluster often have members of the same names. */
    private boolean isRemote(RunningCommand command, ClusterDirectory directory) throws IOException {
        if (ConnectionFlags.LOCATION.stream()
                .anyMatch(flag -> command.arguments().isSet(flag.name()))) {
            return true;
        }
        ProductionClusterDirectory named = new ProductionClusterDirectory(directory.root());
        Optional<Path> credentials = credentials(command);
        boolean hasConnection = credentials.isPresent() || isMeantForEndpointsVariable(command);
        if (remoteAction.isEmpty() || !hasConnection || command.arguments().isSet("dir")) {
            return named.exists();
        }
        List<String> urls = named.exists()
                ? named.members().stream().map(MemberAddress::clientUrl).toList()
                : directory.members().stream().map(LocalMember::clientUrl).toList();
        if (urls.isEmpty() && setting(command, "dir").equals(DEFAULT_DIRECTORY)) {
            return true;
        }
        if (credentials.filter(Files::exists).isPresent()
                && CredentialsFile.read(credentials.get()).endpoints().stream()
                        .map(Object::toString)
                        .noneMatch(urls::contains)) {
            throw ExitException.badArguments(ByteText.ofUnicode(
                    "the cluster directory is " + directory.root() + ", but " + CredentialsFile.VARIABLE
                            + " is for another cluster; choose one with --dir or --credentials"));
        }
        return named.exists();
    }

    /** The variable may be set for other purposes, so it must not select a member by a name that clusters share. */
    private static boolean isMeantForEndpointsVariable(RunningCommand command) {
        return !command.processContext()
                        .environment()
                        .getOrDefault("ETCDCTL_ENDPOINTS", "")
                        .isEmpty()
                && command.positional().stream().allMatch(member -> member.matches("\\p{XDigit}{8,16}"));
    }

    private static Optional<Path> credentials(RunningCommand command) {
        return command.arguments()
                .optionalString("credentials")
                .or(() -> Optional.ofNullable(
                        command.processContext().environment().get(CredentialsFile.VARIABLE)))
                .filter(path -> !path.isEmpty())
                .map(RawProcessArguments::path);
    }

    /** The directory and the credentials each imply the other, so that they never belong to different clusters. */
    private void runRemotely(RunningCommand command, ProductionClusterDirectory named, List<String> arguments)
            throws IOException, InterruptedException {
        RemoteAction action = remoteAction.orElseThrow(() -> ExitException.badArguments("pharos cluster "
                + syntax.path() + " works only for a cluster on this machine; see docs/operate/production.md"));
        if (command.arguments().isSet("dir")
                && (!named.exists() || command.arguments().isSet("credentials"))) {
            throw ExitException.badArguments(
                    "--dir already says how to connect; omit either it or the connection flags");
        }
        Optional<Path> credentials = named.exists() && !command.arguments().isSet("credentials")
                ? Optional.of(named.adminCredentials())
                : credentials(command);
        Optional<ProductionClusterDirectory> directory = credentials.isPresent()
                ? ProductionClusterDirectory.ofAdminCredentials(credentials.get())
                : Optional.empty();
        Map<String, String> environment = new HashMap<>(command.processContext().environment());
        credentials.ifPresent(file -> environment.put(CredentialsFile.VARIABLE, ByteText.ofUnicode(file.toString())));
        try (RemoteClusterOperations cluster = new RemoteClusterOperations(
                command, directory, ServicesContext.connectionFlags(command, environment))) {
            if (isReadOnly() || directory.isEmpty()) {
                action.run(cluster, arguments);
            } else {
                whileLocked(command, directory.get().root(), () -> action.run(cluster, arguments));
            }
            boolean isOffline =
                    syntax.path().equals("renew") || command.arguments().isSet("offline");
            if (CommonFlags.isJsonOutput(command.arguments()) && !isReadOnly() && !isOffline) {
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

    private interface Change {
        void run() throws IOException, InterruptedException;
    }

    /** Makes a change while no other command changes the cluster of this directory. */
    private static void whileLocked(RunningCommand command, Path directory, Change change)
            throws IOException, InterruptedException {
        Path file = Files.createDirectories(directory).resolve("lock");
        try (FileChannel lock = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                command.printDiagnostic("waiting for another command that is changing this cluster");
                if (!ClusterCalls.await(command.arguments().duration("wait"), () -> lock.tryLock() != null)) {
                    throw new IllegalStateException("another command is still changing the cluster in " + directory);
                }
            }
            change.run();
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
