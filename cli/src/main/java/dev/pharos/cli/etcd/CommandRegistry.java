package dev.pharos.cli.etcd;

import dev.pharos.cli.etcd.commands.AlarmCommands;
import dev.pharos.cli.etcd.commands.AuthCommands;
import dev.pharos.cli.etcd.commands.CheckCommands;
import dev.pharos.cli.etcd.commands.CompactCommand;
import dev.pharos.cli.etcd.commands.DeleteCommand;
import dev.pharos.cli.etcd.commands.DowngradeCommands;
import dev.pharos.cli.etcd.commands.ElectCommand;
import dev.pharos.cli.etcd.commands.EndpointCommands;
import dev.pharos.cli.etcd.commands.GetCommand;
import dev.pharos.cli.etcd.commands.LeaseCommands;
import dev.pharos.cli.etcd.commands.LockCommand;
import dev.pharos.cli.etcd.commands.MakeMirrorCommand;
import dev.pharos.cli.etcd.commands.MemberCommands;
import dev.pharos.cli.etcd.commands.PutCommand;
import dev.pharos.cli.etcd.commands.RoleCommands;
import dev.pharos.cli.etcd.commands.SnapshotSaveCommand;
import dev.pharos.cli.etcd.commands.TxnCommand;
import dev.pharos.cli.etcd.commands.UserCommands;
import dev.pharos.cli.etcd.commands.WatchCommand;
import dev.pharos.cli.etcd.v2.MigrateV2Command;
import dev.pharos.cli.frame.ArgumentParser.UsageException;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandFinder;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.ShellCompletion;
import dev.pharos.runtime.process.BuildInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The commands of {@code etcdctl} by name. Only the requested command is created, with its group, so that the classes
 * of the others are not loaded.
 */
final class CommandRegistry {
    static final List<String> PATHS = List.of(
            "alarm disarm",
            "alarm list",
            "auth can-i",
            "auth disable",
            "auth enable",
            "auth status",
            "check datascale",
            "check perf",
            "compaction",
            "completion",
            "defrag",
            "del",
            "downgrade cancel",
            "downgrade enable",
            "downgrade validate",
            "elect",
            "endpoint hashkv",
            "endpoint health",
            "endpoint status",
            "get",
            "lease grant",
            "lease keep-alive",
            "lease list",
            "lease revoke",
            "lease timetolive",
            "lock",
            "make-mirror",
            "member add",
            "member list",
            "member promote",
            "member remove",
            "member update",
            "migrate-v2",
            "move-leader",
            "put",
            "role add",
            "role delete",
            "role get",
            "role grant-permission",
            "role list",
            "role revoke-permission",
            "snapshot save",
            "txn",
            "user add",
            "user delete",
            "user get",
            "user grant-role",
            "user list",
            "user passwd",
            "user revoke-role",
            "version",
            "watch");

    /** Finds commands; {@code help} and {@code options} print help pages and are no commands here. */
    static final CommandFinder FINDER = new CommandFinder(
            "etcdctl", PATHS, List.of("help", "options"), CommonFlags.FLAGS, CommandRegistry::groupFlags);

    private static final Map<String, String> GROUP_SUMMARIES = Map.ofEntries(
            Map.entry("alarm", "Alarm related commands"),
            Map.entry("auth", "Enable or disable authentication"),
            Map.entry("check", "Commands for checking properties of the cluster"),
            Map.entry("downgrade", "Downgrade related commands"),
            Map.entry("endpoint", "Endpoint related commands"),
            Map.entry("lease", "Lease related commands"),
            Map.entry("member", "Membership related commands"),
            Map.entry("role", "Role related commands"),
            Map.entry("snapshot", "Manages etcd node snapshots"),
            Map.entry("user", "User related commands"));

    private CommandRegistry() {}

    /** The summary of a group of commands; empty if there is no such group. */
    static Optional<String> groupSummary(String path) {
        return Optional.ofNullable(GROUP_SUMMARIES.get(path));
    }

    /** The flags that all commands of a group have. They may also stand before the command. */
    static List<Flag> groupFlags(String group) {
        List<List<Flag>> flagsByCommand = PATHS.stream()
                .filter(path -> path.startsWith(group + " "))
                .map(path -> command(path).syntax().flags())
                .toList();
        return flagsByCommand.isEmpty()
                ? List.of()
                : flagsByCommand.get(0).stream()
                        .filter(flag -> flagsByCommand.stream().allMatch(flags -> flags.contains(flag)))
                        .toList();
    }

    /** @throws IllegalArgumentException if there is no such command */
    static Command command(String path) {
        for (Command command : commandsOf(path.split(" ", 2)[0])) {
            if (command.syntax().path().equals(path)) {
                return command;
            }
        }
        throw new IllegalArgumentException("unknown command " + path);
    }

    /** The commands of the class that has those with this first name. */
    private static List<Command> commandsOf(String name) {
        return switch (name) {
            case "alarm" -> AlarmCommands.all();
            case "auth" -> AuthCommands.all();
            case "check" -> CheckCommands.all();
            case "compaction" -> List.of(new CompactCommand());
            case "completion", "version" -> programCommands();
            case "defrag", "endpoint", "move-leader" -> EndpointCommands.all();
            case "del" -> List.of(new DeleteCommand());
            case "downgrade" -> DowngradeCommands.all();
            case "elect" -> List.of(new ElectCommand());
            case "get" -> List.of(new GetCommand());
            case "lease" -> LeaseCommands.all();
            case "lock" -> List.of(new LockCommand());
            case "make-mirror" -> List.of(new MakeMirrorCommand());
            case "member" -> MemberCommands.all();
            case "migrate-v2" -> List.of(new MigrateV2Command());
            case "put" -> List.of(new PutCommand());
            case "role" -> RoleCommands.all();
            case "snapshot" -> List.of(SnapshotSaveCommand.create());
            case "txn" -> List.of(new TxnCommand());
            case "user" -> UserCommands.all();
            case "watch" -> List.of(WatchCommand.create());
            default -> List.of();
        };
    }

    private static List<Command> programCommands() {
        String shells = "[" + String.join("|", ShellCompletion.SHELLS) + "]";
        return List.of(
                Command.of("completion", shells, "Generate completion script", CommandRegistry::printCompletion),
                Command.of("version", "", "Prints the version of etcdctl", CommandRegistry::printVersion));
    }

    private static void printCompletion(RunningCommand command) {
        command.arguments().requirePositional(1);
        String shell = command.positional().get(0);
        if (!ShellCompletion.SHELLS.contains(shell)) {
            throw new UsageException("invalid argument \"" + shell + "\" for \"etcdctl completion\"");
        }
        command.out().print(EtcdctlHelp.completion().script(shell));
    }

    /** Prints the release of etcd whose behaviour this is. */
    private static void printVersion(RunningCommand command) {
        command.out().line("etcdctl version: 3.6.6").line("API version: 3.6");
        command.out().line(BuildInfo.current().line());
    }
}
