package dev.pharos.cli.etcd;

import dev.pharos.cli.etcd.commands.AlarmCommands;
import dev.pharos.cli.etcd.commands.AuthCanICommand;
import dev.pharos.cli.etcd.commands.AuthCommands;
import dev.pharos.cli.etcd.commands.CheckDatascaleCommand;
import dev.pharos.cli.etcd.commands.CheckPerfCommand;
import dev.pharos.cli.etcd.commands.CompactCommand;
import dev.pharos.cli.etcd.commands.DeleteCommand;
import dev.pharos.cli.etcd.commands.DowngradeCommand;
import dev.pharos.cli.etcd.commands.ElectCommand;
import dev.pharos.cli.etcd.commands.EndpointDefragCommand;
import dev.pharos.cli.etcd.commands.EndpointHashKvCommand;
import dev.pharos.cli.etcd.commands.EndpointHealthCommand;
import dev.pharos.cli.etcd.commands.EndpointStatusCommand;
import dev.pharos.cli.etcd.commands.GetCommand;
import dev.pharos.cli.etcd.commands.LeaseCommands;
import dev.pharos.cli.etcd.commands.LockCommand;
import dev.pharos.cli.etcd.commands.MakeMirrorCommand;
import dev.pharos.cli.etcd.commands.MemberCommands;
import dev.pharos.cli.etcd.commands.MoveLeaderCommand;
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
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.ShellCompletion;
import dev.pharos.runtime.process.BuildInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The commands of {@code etcdctl} by name. Only the requested command is created, so that the classes of the others are
 * not loaded.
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
        int blank = path.indexOf(' ');
        return switch (blank < 0 ? path : path.substring(0, blank)) {
            case "auth", "user", "role" -> authCommand(path);
            case "alarm", "endpoint", "downgrade", "defrag", "move-leader", "snapshot" -> endpointCommand(path);
            case "lease", "member" -> leaseOrMemberCommand(path);
            default -> otherCommand(path);
        };
    }

    private static Command otherCommand(String path) {
        return switch (path) {
            case "check datascale" -> new CheckDatascaleCommand();
            case "check perf" -> new CheckPerfCommand();
            case "compaction" -> new CompactCommand();
            case "completion" -> new EtcdctlCompletionCommand(EtcdctlHelp::completion);
            case "del" -> new DeleteCommand();
            case "elect" -> new ElectCommand();
            case "get" -> new GetCommand();
            case "lock" -> new LockCommand();
            case "make-mirror" -> new MakeMirrorCommand();
            case "migrate-v2" -> new MigrateV2Command();
            case "put" -> new PutCommand();
            case "txn" -> new TxnCommand();
            case "version" -> new EtcdctlVersionCommand();
            case "watch" -> new WatchCommand();
            default -> throw unknown(path);
        };
    }

    private static Command leaseOrMemberCommand(String path) {
        return switch (path) {
            case "lease grant" -> LeaseCommands.grant();
            case "lease keep-alive" -> LeaseCommands.keepAlive();
            case "lease list" -> LeaseCommands.list();
            case "lease revoke" -> LeaseCommands.revoke();
            case "lease timetolive" -> LeaseCommands.timeToLive();
            case "member add" -> MemberCommands.add();
            case "member list" -> MemberCommands.list();
            case "member promote" -> MemberCommands.promote();
            case "member remove" -> MemberCommands.remove();
            case "member update" -> MemberCommands.update();
            default -> throw unknown(path);
        };
    }

    private static Command endpointCommand(String path) {
        return switch (path) {
            case "alarm disarm" -> AlarmCommands.disarm();
            case "alarm list" -> AlarmCommands.list();
            case "defrag" -> new EndpointDefragCommand();
            case "downgrade cancel" -> DowngradeCommand.cancellation();
            case "downgrade enable" -> DowngradeCommand.enabling();
            case "downgrade validate" -> DowngradeCommand.validation();
            case "endpoint hashkv" -> new EndpointHashKvCommand();
            case "endpoint health" -> new EndpointHealthCommand();
            case "endpoint status" -> new EndpointStatusCommand();
            case "move-leader" -> new MoveLeaderCommand();
            case "snapshot save" -> new SnapshotSaveCommand();
            default -> throw unknown(path);
        };
    }

    private static Command authCommand(String path) {
        return switch (path) {
            case "auth can-i" -> new AuthCanICommand();
            case "auth disable" -> AuthCommands.disable();
            case "auth enable" -> AuthCommands.enable();
            case "auth status" -> AuthCommands.status();
            case "role add" -> RoleCommands.add();
            case "role delete" -> RoleCommands.delete();
            case "role get" -> RoleCommands.get();
            case "role grant-permission" -> RoleCommands.grantPermission();
            case "role list" -> RoleCommands.list();
            case "role revoke-permission" -> RoleCommands.revokePermission();
            case "user add" -> UserCommands.add();
            case "user delete" -> UserCommands.delete();
            case "user get" -> UserCommands.get();
            case "user grant-role" -> UserCommands.grantRole();
            case "user list" -> UserCommands.list();
            case "user passwd" -> UserCommands.password();
            case "user revoke-role" -> UserCommands.revokeRole();
            default -> throw unknown(path);
        };
    }

    private static IllegalArgumentException unknown(String path) {
        return new IllegalArgumentException("unknown command " + path);
    }

    /** {@code completion}: prints a completion script for a shell. */
    private static final class EtcdctlCompletionCommand implements Command {
        private final Supplier<ShellCompletion> completion;

        EtcdctlCompletionCommand(Supplier<ShellCompletion> completion) {
            this.completion = completion;
        }

        @Override
        public CommandSyntax syntax() {
            return new CommandSyntax(
                    "completion", "[" + String.join("|", ShellCompletion.SHELLS) + "]", "Generate completion script");
        }

        @Override
        public void run(RunningCommand command) {
            List<String> positional = command.positional();
            if (positional.size() != 1) {
                throw new UsageException("accepts 1 arg(s), received " + positional.size());
            }
            String shell = positional.get(0);
            if (!ShellCompletion.SHELLS.contains(shell)) {
                throw new UsageException("invalid argument \"" + shell + "\" for \"etcdctl completion\"");
            }
            command.out().print(completion.get().script(shell));
        }
    }

    /** {@code version}: prints the release of etcd whose behaviour this is. */
    private static final class EtcdctlVersionCommand implements Command {
        private static final String RELEASE = "3.6.6";

        private static final String API = "3.6";

        @Override
        public CommandSyntax syntax() {
            return new CommandSyntax("version", "", "Prints the version of etcdctl");
        }

        @Override
        public void run(RunningCommand command) {
            command.out()
                    .line("etcdctl version: " + RELEASE)
                    .line("API version: " + API)
                    .line(BuildInfo.current().line());
        }
    }
}
