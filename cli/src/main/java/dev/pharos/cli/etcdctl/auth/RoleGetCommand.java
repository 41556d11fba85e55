package dev.pharos.cli.etcdctl.auth;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.cli.text.ByteText;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetRequest;

/** {@code role get}: prints the permissions of a role. */
public final class RoleGetCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("role get", "<role name>", "Gets detailed information of a role");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        String name = UserArguments.requireCount(
                        1, command.positional(), "role get command requires role name as its argument")
                .get(0);
        AuthRoleGetRequest request = AuthRoleGetRequest.newBuilder()
                .setRole(ByteText.toUnicode(name))
                .build();
        command.format().role(name, command.await(command.client().rpc().auth().role(request, command.unlimited())));
    }
}
