package dev.pharos.cli.etcd.commands;

import com.google.protobuf.ByteString;
import dev.pharos.cli.etcd.commands.RoleCommands.PermissionKeyArguments;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.UserPermissions;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.proto.authpb.Role;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGetRequest;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code auth can-i}: tells whether a user may read or write keys. It evaluates the user's roles with the server's own
 * code, so it works with etcd, too.
 */
public final class AuthCanICommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "auth can-i",
                "<user name> <read|write> <key> [endkey]",
                "Checks whether the roles of a user allow reading or writing keys",
                PermissionKeyArguments.FLAGS);
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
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
        AuthRpc auth = command.client().rpc().auth();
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
