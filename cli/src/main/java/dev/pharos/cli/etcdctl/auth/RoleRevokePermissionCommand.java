package dev.pharos.cli.etcdctl.auth;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.etcdctl.key.KeyRangeArguments.RawKeyRange;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.ExitException;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.cli.text.ByteText;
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
