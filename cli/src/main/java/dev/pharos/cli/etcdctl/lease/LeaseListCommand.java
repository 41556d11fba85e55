package dev.pharos.cli.etcdctl.lease;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.ExitCode;
import dev.pharos.cli.runtime.ExitException;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.client.model.CallFailedException;

/** {@code lease list}: prints all leases. */
public final class LeaseListCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("lease list", "", "List all active leases");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        try {
            command.format()
                    .leases(RunningCommand.getResponse(
                            command.client().rpc().leases().list(command.unlimited())));
        } catch (CallFailedException failure) {
            throw new ExitException(ExitCode.BAD_CONNECTION, failure);
        }
    }
}
