package dev.pharos.cli.etcdctl;

import dev.pharos.cli.arguments.CommandFinder;
import dev.pharos.cli.arguments.Flag;
import dev.pharos.cli.etcdctl.auth.AuthCanICommand;
import dev.pharos.cli.etcdctl.auth.AuthDisableCommand;
import dev.pharos.cli.etcdctl.auth.AuthEnableCommand;
import dev.pharos.cli.etcdctl.auth.AuthStatusCommand;
import dev.pharos.cli.etcdctl.auth.RoleAddCommand;
import dev.pharos.cli.etcdctl.auth.RoleDeleteCommand;
import dev.pharos.cli.etcdctl.auth.RoleGetCommand;
import dev.pharos.cli.etcdctl.auth.RoleGrantPermissionCommand;
import dev.pharos.cli.etcdctl.auth.RoleListCommand;
import dev.pharos.cli.etcdctl.auth.RoleRevokePermissionCommand;
import dev.pharos.cli.etcdctl.auth.UserAddCommand;
import dev.pharos.cli.etcdctl.auth.UserDeleteCommand;
import dev.pharos.cli.etcdctl.auth.UserGetCommand;
import dev.pharos.cli.etcdctl.auth.UserGrantRoleCommand;
import dev.pharos.cli.etcdctl.auth.UserListCommand;
import dev.pharos.cli.etcdctl.auth.UserPasswordCommand;
import dev.pharos.cli.etcdctl.auth.UserRevokeRoleCommand;
import dev.pharos.cli.etcdctl.check.CheckDatascaleCommand;
import dev.pharos.cli.etcdctl.check.CheckPerfCommand;
import dev.pharos.cli.etcdctl.endpoint.AlarmDisarmCommand;
import dev.pharos.cli.etcdctl.endpoint.AlarmListCommand;
import dev.pharos.cli.etcdctl.endpoint.DowngradeCommand;
import dev.pharos.cli.etcdctl.endpoint.EndpointDefragCommand;
import dev.pharos.cli.etcdctl.endpoint.EndpointHashKvCommand;
import dev.pharos.cli.etcdctl.endpoint.EndpointHealthCommand;
import dev.pharos.cli.etcdctl.endpoint.EndpointStatusCommand;
import dev.pharos.cli.etcdctl.endpoint.MoveLeaderCommand;
import dev.pharos.cli.etcdctl.endpoint.SnapshotSaveCommand;
import dev.pharos.cli.etcdctl.info.EtcdctlCompletionCommand;
import dev.pharos.cli.etcdctl.info.EtcdctlVersionCommand;
import dev.pharos.cli.etcdctl.key.CompactCommand;
import dev.pharos.cli.etcdctl.key.DeleteCommand;
import dev.pharos.cli.etcdctl.key.GetCommand;
import dev.pharos.cli.etcdctl.key.PutCommand;
import dev.pharos.cli.etcdctl.key.TxnCommand;
import dev.pharos.cli.etcdctl.lease.LeaseGrantCommand;
import dev.pharos.cli.etcdctl.lease.LeaseKeepAliveCommand;
import dev.pharos.cli.etcdctl.lease.LeaseListCommand;
import dev.pharos.cli.etcdctl.lease.LeaseRevokeCommand;
import dev.pharos.cli.etcdctl.lease.LeaseTimeToLiveCommand;
import dev.pharos.cli.etcdctl.lock.ElectCommand;
import dev.pharos.cli.etcdctl.lock.LockCommand;
import dev.pharos.cli.etcdctl.member.MemberAddCommand;
import dev.pharos.cli.etcdctl.member.MemberListCommand;
import dev.pharos.cli.etcdctl.member.MemberPromoteCommand;
import dev.pharos.cli.etcdctl.member.MemberRemoveCommand;
import dev.pharos.cli.etcdctl.member.MemberUpdateCommand;
import dev.pharos.cli.etcdctl.mirror.MakeMirrorCommand;
import dev.pharos.cli.etcdctl.watch.WatchCommand;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.CommonFlags;
import dev.pharos.cli.v2.migration.MigrateV2Command;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
            case "lease grant" -> new LeaseGrantCommand();
            case "lease keep-alive" -> new LeaseKeepAliveCommand();
            case "lease list" -> new LeaseListCommand();
            case "lease revoke" -> new LeaseRevokeCommand();
            case "lease timetolive" -> new LeaseTimeToLiveCommand();
            case "member add" -> new MemberAddCommand();
            case "member list" -> new MemberListCommand();
            case "member promote" -> new MemberPromoteCommand();
            case "member remove" -> new MemberRemoveCommand();
            case "member update" -> new MemberUpdateCommand();
            default -> throw unknown(path);
        };
    }

    private static Command endpointCommand(String path) {
        return switch (path) {
            case "alarm disarm" -> new AlarmDisarmCommand();
            case "alarm list" -> new AlarmListCommand();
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
            case "auth disable" -> new AuthDisableCommand();
            case "auth enable" -> new AuthEnableCommand();
            case "auth status" -> new AuthStatusCommand();
            case "role add" -> new RoleAddCommand();
            case "role delete" -> new RoleDeleteCommand();
            case "role get" -> new RoleGetCommand();
            case "role grant-permission" -> new RoleGrantPermissionCommand();
            case "role list" -> new RoleListCommand();
            case "role revoke-permission" -> new RoleRevokePermissionCommand();
            case "user add" -> new UserAddCommand();
            case "user delete" -> new UserDeleteCommand();
            case "user get" -> new UserGetCommand();
            case "user grant-role" -> new UserGrantRoleCommand();
            case "user list" -> new UserListCommand();
            case "user passwd" -> new UserPasswordCommand();
            case "user revoke-role" -> new UserRevokeRoleCommand();
            default -> throw unknown(path);
        };
    }

    private static IllegalArgumentException unknown(String path) {
        return new IllegalArgumentException("unknown command " + path);
    }
}
