package dev.pharos.cli.etcdctl.auth;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.wire.proto.etcdserverpb.AuthDisableRequest;

/** {@code auth disable}: turns authentication off. */
public final class AuthDisableCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("auth disable", "", "Disables authentication");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        UserArguments.requireCount(0, command.positional(), "auth disable command does not accept any arguments");
        command.await(
                command.client().rpc().auth().disable(AuthDisableRequest.getDefaultInstance(), command.timeout()));
        command.out().line("Authentication Disabled");
    }
}
