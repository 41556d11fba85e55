package dev.pharos.cli.etcdctl.endpoint;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.ExitException;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;

/** {@code alarm list}: prints all alarms. */
public final class AlarmListCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("alarm list", "", "Lists all alarms");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        if (!command.positional().isEmpty()) {
            throw ExitException.badArguments("alarm list command accepts no arguments");
        }
        command.format()
                .alarms(command.await(command.client()
                        .rpc()
                        .maintenance()
                        .alarm(AlarmRequest.getDefaultInstance(), command.timeout())));
    }
}
