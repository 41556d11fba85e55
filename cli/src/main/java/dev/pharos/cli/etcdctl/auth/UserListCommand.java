package dev.pharos.cli.etcdctl.auth;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.wire.proto.etcdserverpb.AuthUserListRequest;

/** {@code user list}: prints all users. */
public final class UserListCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("user list", "", "Lists all users");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        UserArguments.requireCount(0, command.positional(), "user list command requires no arguments");
        command.format()
                .users(command.await(command.client()
                        .rpc()
                        .auth()
                        .users(AuthUserListRequest.getDefaultInstance(), command.unlimited())));
    }
}
