package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.cli.frame.CommandFinder;
import dev.pharos.cli.frame.Flag;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The commands of {@code etcdutl} by name, and the flags that all of them have. */
public final class EtcdutlCommands {
    static final String PROGRAM = "etcdutl";
    static final String WRITE_OUT = "write-out";

    public static final List<Flag> GLOBAL_FLAGS =
            List.of(Flag.string(WRITE_OUT, "simple", "set the output format (fields, json, protobuf, simple, table)")
                    .withShorthand('w'));

    /** In alphabetical order, as help pages list them. */
    public static final List<EtcdutlCommand> ALL = List.of(
            new BackupCommand(),
            new CompletionCommand(),
            new DefragCommand(),
            new HashKvCommand(),
            new HelpCommand(),
            new MigrateCommand(),
            new SnapshotRestoreCommand(),
            new SnapshotStatusCommand(),
            new VersionCommand());

    public static final CommandFinder FINDER = new CommandFinder(
            PROGRAM,
            ALL.stream().map(command -> command.syntax().path()).toList(),
            List.of(),
            GLOBAL_FLAGS,
            group -> List.of());

    private static final Map<String, String> GROUP_SUMMARIES = Map.of("snapshot", "Manages etcd node snapshots");

    private EtcdutlCommands() {}

    /** The command with this path; empty for a group of commands. */
    public static Optional<EtcdutlCommand> find(String path) {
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
}
