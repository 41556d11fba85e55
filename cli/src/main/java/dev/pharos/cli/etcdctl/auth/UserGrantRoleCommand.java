package dev.pharos.cli.etcdctl.auth;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.cli.text.ByteText;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import java.util.List;

/** {@code user grant-role}: gives a role to a user. */
public final class UserGrantRoleCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("user grant-role", "<user name> <role name>", "Grants a role to a user");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> positional = UserArguments.requireCount(
                2, command.positional(), "user grant command requires user name and role name as its argument");
        AuthUserGrantRoleRequest request = AuthUserGrantRoleRequest.newBuilder()
                .setUser(ByteText.toUnicode(positional.get(0)))
                .setRole(ByteText.toUnicode(positional.get(1)))
                .build();
        command.format()
                .roleGranted(
                        positional.get(0),
                        positional.get(1),
                        command.await(command.client().rpc().auth().grantRole(request, command.unlimited())));
    }
}
