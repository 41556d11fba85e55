package dev.pharos.cli.etcd.commands;

import com.google.protobuf.Message;
import dev.pharos.cli.etcd.commands.KeyRangeArguments.RawKeyRange;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleListRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.pharos.wire.value.KeyRange;
import java.util.List;
import java.util.Locale;

/** The commands that begin with {@code role}. */
public final class RoleCommands {
    private RoleCommands() {}

    public static List<Command> all() {
        return List.of(
                Command.of("role add", "<role name>", "Adds a new role", RoleCommands::add),
                Command.of("role delete", "<role name>", "Deletes a role", RoleCommands::delete),
                Command.of("role get", "<role name>", "Gets detailed information of a role", RoleCommands::get),
                Command.of("role list", "", "Lists all roles", RoleCommands::list),
                Command.of(
                        new CommandSyntax(
                                "role grant-permission",
                                "[options] <role name> <permission type> <key> [endkey]",
                                "Grants a key to a role",
                                PermissionKeyArguments.FLAGS),
                        RoleCommands::grantPermission),
                Command.of(
                        new CommandSyntax(
                                "role revoke-permission",
                                "<role name> <key> [endkey]",
                                "Revokes a key from a role",
                                PermissionKeyArguments.FLAGS),
                        RoleCommands::revokePermission));
    }

    private static void add(RunningCommand command) throws InterruptedException {
        String name = command.onlyArgument("role add command requires role name as its argument");
        AuthRoleAddRequest request = AuthRoleAddRequest.newBuilder()
                .setName(ByteText.toUnicode(name))
                .build();
        Message response = command.await(command.rpc().auth().addRole(request, command.unlimited()));
        command.format().confirm(response, "Role " + name + " created");
    }

    private static void delete(RunningCommand command) throws InterruptedException {
        String name = command.onlyArgument("role delete command requires role name as its argument");
        AuthRoleDeleteRequest request = AuthRoleDeleteRequest.newBuilder()
                .setRole(ByteText.toUnicode(name))
                .build();
        Message response = command.await(command.rpc().auth().deleteRole(request, command.unlimited()));
        command.format().confirm(response, "Role " + name + " deleted");
    }

    private static void get(RunningCommand command) throws InterruptedException {
        String name = command.onlyArgument("role get command requires role name as its argument");
        AuthRoleGetRequest request = AuthRoleGetRequest.newBuilder()
                .setRole(ByteText.toUnicode(name))
                .build();
        command.format().role(name, command.await(command.rpc().auth().role(request, command.unlimited())));
    }

    private static void list(RunningCommand command) throws InterruptedException {
        command.positional(0, "role list command requires no arguments");
        AuthRoleListRequest request = AuthRoleListRequest.getDefaultInstance();
        command.format().roles(command.await(command.rpc().auth().roles(request, command.unlimited())));
    }

    private static void grantPermission(RunningCommand command) throws InterruptedException {
        List<String> positional = command.positional();
        if (positional.size() < 3) {
            throw ExitException.badArguments(
                    "role grant command requires role name, permission type, and key [endkey] as its argument");
        }
        Permission.Type type = type(positional.get(1));
        RawKeyRange range = PermissionKeyArguments.parse(command.arguments(), positional.subList(2, positional.size()));
        AuthRoleGrantPermissionRequest request = AuthRoleGrantPermissionRequest.newBuilder()
                .setName(ByteText.toUnicode(positional.get(0)))
                .setPerm(Permission.newBuilder()
                        .setPermType(type)
                        .setKey(range.key())
                        .setRangeEnd(range.rangeEnd()))
                .build();
        Message response = command.await(command.rpc().auth().grantPermission(request, command.unlimited()));
        command.format().confirm(response, "Role " + positional.get(0) + " updated");
        if (type != Permission.Type.READWRITE) {
            warnOfEarlierGrant(command, request);
        }
    }

    /** A grant replaces only the first permission with the same key. All members must apply it as etcd does. */
    private static void warnOfEarlierGrant(RunningCommand command, AuthRoleGrantPermissionRequest grant)
            throws InterruptedException {
        Permission wanted = grant.getPerm();
        AuthRoleGetRequest query =
                AuthRoleGetRequest.newBuilder().setRole(grant.getName()).build();
        List<Permission> permissions;
        try {
            permissions = command.await(command.rpc().auth().role(query, command.timeout()))
                    .getPermList();
        } catch (ExitException unreadable) {
            // The grant was applied, so the command has succeeded.
            command.printDiagnostic("Warning: cannot check whether the role still has an earlier permission for these"
                    + " keys. To see its permissions, run role get.");
            return;
        }
        permissions.stream()
                .filter(other -> other.getKey().equals(wanted.getKey())
                        && other.getRangeEnd().equals(wanted.getRangeEnd())
                        && other.getPermType() != wanted.getPermType())
                .findAny()
                .ifPresent(
                        other -> command.printDiagnostic("Warning: the role still has an earlier " + other.getPermType()
                                + " permission for these keys. To remove it, revoke the permission,"
                                + " and then grant it again."));
    }

    private static Permission.Type type(String word) {
        return switch (word.toUpperCase(Locale.ROOT)) {
            case "READ" -> Permission.Type.READ;
            case "WRITE" -> Permission.Type.WRITE;
            case "READWRITE" -> Permission.Type.READWRITE;
            default -> throw ExitException.badArguments("invalid permission type: " + word);
        };
    }

    private static void revokePermission(RunningCommand command) throws InterruptedException {
        List<String> positional = command.positional();
        if (positional.size() < 2) {
            throw ExitException.badArguments(
                    "role revoke-permission command requires role name and key [endkey] as its argument");
        }
        RawKeyRange range = PermissionKeyArguments.parse(command.arguments(), positional.subList(1, positional.size()));
        String keys = describe(range.toKeyRange());
        AuthRoleRevokePermissionRequest request = AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(ByteText.toUnicode(positional.get(0)))
                .setKey(range.key())
                .setRangeEnd(range.rangeEnd())
                .build();
        Message response = command.await(command.rpc().auth().revokePermission(request, command.unlimited()));
        command.format().confirm(response, "Permission of " + keys + " is revoked from role " + positional.get(0));
    }

    private static String describe(KeyRange keys) {
        String key = ByteText.of(keys.key().toByteArray());
        if (keys.isOpenEnded()) {
            return "range [" + key + ", <open ended>";
        }
        String end = ByteText.of(keys.rangeEnd().toByteArray());
        return keys.isSingle() ? "key " + key : "range [" + key + ", " + end + ")";
    }

    /** Parses the key arguments and flags of a permission. */
    static final class PermissionKeyArguments {
        static final List<Flag> FLAGS = List.of(
                Flag.bool("from-key", "apply to all keys greater than or equal to the given key, in byte order"),
                Flag.bool("prefix", "apply to all keys with the given prefix"));

        private PermissionKeyArguments() {}

        /**
         * @param positional a key, and optionally the end of a range
         * @throws ExitException if the flags contradict these arguments
         */
        static RawKeyRange parse(ParsedArguments arguments, List<String> positional) {
            boolean prefix = arguments.isTrue("prefix");
            boolean fromKey = arguments.isTrue("from-key");
            String key = positional.get(0);
            if (positional.size() == 1 || key.isEmpty()) {
                if (prefix && fromKey) {
                    throw ExitException.badArguments("--from-key and --prefix flags are mutually exclusive");
                }
                if (prefix) {
                    return KeyRangeArguments.prefix(key);
                }
                return fromKey ? KeyRangeArguments.fromKey(key) : KeyRangeArguments.of(key.isEmpty() ? "\0" : key, "");
            }
            if (prefix || fromKey) {
                throw ExitException.badArguments(
                        "unexpected endkey argument with --" + (prefix ? "prefix" : "from-key") + " flag");
            }
            return KeyRangeArguments.of(key, positional.get(1));
        }
    }
}
