package dev.pharos.cli.etcdctl.auth;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.cli.text.ByteText;
import dev.pharos.wire.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import java.util.List;

/** {@code user revoke-role}: takes a role from a user. */
public final class UserRevokeRoleCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("user revoke-role", "<user name> <role name>", "Revokes a role from a user");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> positional = UserArguments.requireCount(
                2, command.positional(), "user revoke-role requires user name and role name as its argument");
        AuthUserRevokeRoleRequest request = AuthUserRevokeRoleRequest.newBuilder()
                .setName(ByteText.toUnicode(positional.get(0)))
                .setRole(ByteText.toUnicode(positional.get(1)))
                .build();
        command.format()
                .roleRevoked(
                        positional.get(0),
                        positional.get(1),
                        command.await(command.client().rpc().auth().revokeRole(request, command.unlimited())));
    }
}
