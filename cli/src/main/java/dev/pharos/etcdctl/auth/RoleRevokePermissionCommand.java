package dev.pharos.etcdctl.auth;

import dev.pharos.etcdctl.arguments.CommandSyntax;
import dev.pharos.etcdctl.key.KeyRangeArguments.RawKeyRange;
import dev.pharos.etcdctl.runtime.Command;
import dev.pharos.etcdctl.runtime.ExitException;
import dev.pharos.etcdctl.runtime.RunningCommand;
import dev.pharos.etcdctl.text.ByteText;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import java.util.List;

/** {@code role revoke-permission}: removes a permission from a role. */
public final class RoleRevokePermissionCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "role revoke-permission",
                "<role name> <key> [endkey]",
                "Revokes a key from a role",
                PermissionKeyArguments.FLAGS);
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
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
}
