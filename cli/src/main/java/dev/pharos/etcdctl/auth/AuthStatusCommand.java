package dev.pharos.etcdctl.auth;

import dev.pharos.etcdctl.arguments.CommandSyntax;
import dev.pharos.etcdctl.runtime.Command;
import dev.pharos.etcdctl.runtime.RunningCommand;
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
