package dev.pharos.cli.etcdctl.auth;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.cli.text.ByteText;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleDeleteRequest;

/** {@code role delete}: deletes a role. */
public final class RoleDeleteCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("role delete", "<role name>", "Deletes a role");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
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
}
