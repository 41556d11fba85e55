package dev.pharos.cli.etcdctl.auth;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.cli.text.ByteText;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;

/** {@code role add}: creates a role. */
public final class RoleAddCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("role add", "<role name>", "Adds a new role");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        String name = UserArguments.requireCount(
                        1, command.positional(), "role add command requires role name as its argument")
                .get(0);
        AuthRoleAddRequest request = AuthRoleAddRequest.newBuilder()
                .setName(ByteText.toUnicode(name))
                .build();
        command.format()
                .roleAdded(name, command.await(command.client().rpc().auth().addRole(request, command.unlimited())));
    }
}
