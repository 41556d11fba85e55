package dev.pharos.cli.etcd.commands;

import com.google.protobuf.ByteString;
import dev.pharos.cli.etcd.commands.RoleCommands.PermissionKeyArguments;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.ErrorText;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.UserPermissions;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.authpb.Role;
import dev.pharos.wire.proto.etcdserverpb.AuthDisableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthStatusRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;

/** The commands that begin with {@code auth}. */
public final class AuthCommands {
    private static final String ROOT = "root";

    private AuthCommands() {}

    public static List<Command> all() {
        return List.of(
                Command.of("auth enable", "", "Enables authentication", AuthCommands::enable),
                Command.of("auth disable", "", "Disables authentication", AuthCommands::disable),
                Command.of("auth status", "", "Returns authentication status", AuthCommands::status),
                Command.of(
                        new CommandSyntax(
                                "auth can-i",
                                "<user name> <read|write> <key> [endkey]",
                                "Checks whether the roles of a user allow reading or writing keys",
                                PermissionKeyArguments.FLAGS),
                        AuthCommands::canI));
    }

    /** {@code auth enable}: turns authentication on, and creates the role {@code root} if it is missing. */
    private static void enable(RunningCommand command) throws InterruptedException {
        command.positional(0, "auth enable command does not accept any arguments");
        AuthRpc auth = command.rpc().auth();
        try {
            try {
                enable(command, auth);
            } catch (CallFailedException failure) {
                if (!failure.is(EtcdError.ROOT_ROLE_MISSING)) {
                    throw failure;
                }
                createRootRole(command, auth);
                enable(command, auth);
            }
        } catch (CallFailedException failure) {
            throw ErrorText.toExit(ExitCode.ERROR, failure);
        }
        command.out().line("Authentication Enabled");
    }

    private static void enable(RunningCommand command, AuthRpc auth) throws InterruptedException {
        Futures.getResponse(auth.enable(AuthEnableRequest.getDefaultInstance(), command.timeout()));
    }

    /** Creates the role unless it exists, and grants it to the user {@code root}. */
    private static void createRootRole(RunningCommand command, AuthRpc auth) throws InterruptedException {
        try {
            Futures.getResponse(
                    auth.addRole(AuthRoleAddRequest.newBuilder().setName(ROOT).build(), command.timeout()));
        } catch (CallFailedException failure) {
            if (!failure.is(EtcdError.ROLE_EXISTS)) {
                throw failure;
            }
        }
        AuthUserGrantRoleRequest grant = AuthUserGrantRoleRequest.newBuilder()
                .setUser(ROOT)
                .setRole(ROOT)
                .build();
        Futures.getResponse(auth.grantRole(grant, command.timeout()));
    }

    private static void disable(RunningCommand command) throws InterruptedException {
        command.positional(0, "auth disable command does not accept any arguments");
        command.await(command.rpc().auth().disable(AuthDisableRequest.getDefaultInstance(), command.timeout()));
        command.out().line("Authentication Disabled");
    }

    private static void status(RunningCommand command) throws InterruptedException {
        command.positional(0, "auth status command does not accept any arguments");
        command.format()
                .authStatus(command.await(
                        command.rpc().auth().status(AuthStatusRequest.getDefaultInstance(), command.timeout())));
    }

    /**
     * {@code auth can-i}: tells whether a user may read or write keys. It evaluates the user's roles with the server's
     * own code, so it works with etcd, too.
     */
    private static void canI(RunningCommand command) throws InterruptedException {
        List<String> words = command.positional();
        if (words.size() < 3 || words.size() > 4 || !List.of("read", "write").contains(words.get(1))) {
            throw ExitException.badArguments("auth can-i command requires a user name, read or write, and a key");
        }
        Access access = words.get(1).equals("read") ? Access.READ : Access.WRITE;
        KeyRange keys = PermissionKeyArguments.parse(command.arguments(), words.subList(2, words.size()))
                .toKeyRange();
        UserPermissions permissions = fetchPermissions(command, ByteText.toUnicode(words.get(0)));
        if (permissions.allows(access, keys)) {
            command.out().line("yes");
            return;
        }
        command.out().line("no");
        command.out().line(ByteText.ofUnicode(permissions.explain(access, keys.toShortString())));
        throw ExitException.silent(ExitCode.ERROR.number());
    }

    private static UserPermissions fetchPermissions(RunningCommand command, String user) throws InterruptedException {
        AuthRpc auth = command.rpc().auth();
        AuthUserGetRequest getUser =
                AuthUserGetRequest.newBuilder().setName(user).build();
        List<Role> roles = new ArrayList<>();
        for (String name : command.await(auth.user(getUser, command.timeout())).getRolesList()) {
            Role.Builder role = Role.newBuilder().setName(ByteString.copyFromUtf8(name));
            // The role root need not exist to be granted.
            if (!name.equals(AuthState.ROOT)) {
                AuthRoleGetRequest getRole =
                        AuthRoleGetRequest.newBuilder().setRole(name).build();
                role.addAllKeyPermission(
                        command.await(auth.role(getRole, command.timeout())).getPermList());
            }
            roles.add(role.build());
        }
        return new UserPermissions(user, roles);
    }
}
