package dev.pharos.cli.etcdctl.auth;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleListRequest;

/** {@code role list}: prints all roles. */
public final class RoleListCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("role list", "", "Lists all roles");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        UserArguments.requireCount(0, command.positional(), "role list command requires no arguments");
        command.format()
                .roles(command.await(command.client()
                        .rpc()
                        .auth()
                        .roles(AuthRoleListRequest.getDefaultInstance(), command.unlimited())));
    }
}
