package dev.pharos.cli.etcdctl.auth;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.wire.proto.etcdserverpb.AuthStatusRequest;

/** {@code auth status}: prints whether authentication is on, and the auth revision. */
public final class AuthStatusCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("auth status", "", "Returns authentication status");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        UserArguments.requireCount(0, command.positional(), "auth status command does not accept any arguments");
        command.format()
                .authStatus(command.await(command.client()
                        .rpc()
                        .auth()
                        .status(AuthStatusRequest.getDefaultInstance(), command.timeout())));
    }
}
