package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.etcd.commands.KeyRangeArguments.RawKeyRange;
import dev.pharos.cli.etcd.commands.UserCommands.UserArguments;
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
import java.util.List;
import java.util.Locale;

/** The commands that begin with {@code role}. */
public final class RoleCommands {

    private RoleCommands() {}

    /** {@code role add}: creates a role. */
    public static Command add() {
        return Command.of(new CommandSyntax("role add", "<role name>", "Adds a new role"), RoleCommands::add);
    }

    private static void add(RunningCommand command) throws InterruptedException {
        String name = UserArguments.requireCount(
                        1, command.positional(), "role add command requires role name as its argument")
                .get(0);
        AuthRoleAddRequest request = AuthRoleAddRequest.newBuilder()
                .setName(ByteText.toUnicode(name))
                .build();
        command.format()
                .roleAdded(name, command.await(command.client().rpc().auth().addRole(request, command.unlimited())));
    }

    /** {@code role delete}: deletes a role. */
    public static Command delete() {
        return Command.of(new CommandSyntax("role delete", "<role name>", "Deletes a role"), RoleCommands::delete);
    }

    private static void delete(RunningCommand command) throws InterruptedException {
        String name = UserArguments.requireCount(
                        1, command.positional(), "role delete command requires role name as its argument")
                .get(0);
        AuthRoleDeleteRequest request = AuthRoleDeleteRequest.newBuilder()
                .setRole(ByteText.toUnicode(name))
                .build();
        command.format()
                .roleDeleted(
                        name, command.await(command.client().rpc().auth().deleteRole(request, command.unlimited())));
    }

    /** {@code role get}: prints the permissions of a role. */
    public static Command get() {
        return Command.of(
                new CommandSyntax("role get", "<role name>", "Gets detailed information of a role"), RoleCommands::get);
    }

    private static void get(RunningCommand command) throws InterruptedException {
        String name = UserArguments.requireCount(
                        1, command.positional(), "role get command requires role name as its argument")
                .get(0);
        AuthRoleGetRequest request = AuthRoleGetRequest.newBuilder()
                .setRole(ByteText.toUnicode(name))
                .build();
        command.format().role(name, command.await(command.client().rpc().auth().role(request, command.unlimited())));
    }

    /** {@code role list}: prints all roles. */
    public static Command list() {
        return Command.of(new CommandSyntax("role list", "", "Lists all roles"), RoleCommands::list);
    }

    private static void list(RunningCommand command) throws InterruptedException {
        UserArguments.requireCount(0, command.positional(), "role list command requires no arguments");
        command.format()
                .roles(command.await(command.client()
                        .rpc()
                        .auth()
                        .roles(AuthRoleListRequest.getDefaultInstance(), command.unlimited())));
    }

    /** {@code role grant-permission}: allows a role to read or write keys. */
    public static Command grantPermission() {
        return Command.of(
                new CommandSyntax(
                        "role grant-permission",
                        "[options] <role name> <permission type> <key> [endkey]",
                        "Grants a key to a role",
                        PermissionKeyArguments.FLAGS),
                RoleCommands::grantPermission);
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
        command.format()
                .permissionGranted(
                        positional.get(0),
                        command.await(command.client().rpc().auth().grantPermission(request, command.unlimited())));
    }

    private static Permission.Type type(String word) {
        return switch (word.toUpperCase(Locale.ROOT)) {
            case "READ" -> Permission.Type.READ;
            case "WRITE" -> Permission.Type.WRITE;
            case "READWRITE" -> Permission.Type.READWRITE;
            default -> throw ExitException.badArguments("invalid permission type: " + word);
        };
    }

    /** {@code role revoke-permission}: removes a permission from a role. */
    public static Command revokePermission() {
        return Command.of(
                new CommandSyntax(
                        "role revoke-permission",
                        "<role name> <key> [endkey]",
                        "Revokes a key from a role",
                        PermissionKeyArguments.FLAGS),
                RoleCommands::revokePermission);
    }

    private static void revokePermission(RunningCommand command) throws InterruptedException {
        List<String> positional = command.positional();
        if (positional.size() < 2) {
            throw ExitException.badArguments(
                    "role revoke-permission command requires role name and key [endkey] as its argument");
        }
        RawKeyRange range = PermissionKeyArguments.parse(command.arguments(), positional.subList(1, positional.size()));
        AuthRoleRevokePermissionRequest request = AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(ByteText.toUnicode(positional.get(0)))
                .setKey(range.key())
                .setRangeEnd(range.rangeEnd())
                .build();
        command.format()
                .permissionRevoked(
                        positional.get(0),
                        range.toKeyRange(),
                        command.await(command.client().rpc().auth().revokePermission(request, command.unlimited())));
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
