package dev.pharos.cli.etcdctl.lease;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.arguments.Flag;
import dev.pharos.cli.output.KeyFormat.AttachedKeys;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.ExitCode;
import dev.pharos.cli.runtime.ExitException;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;

/** {@code lease timetolive}: prints the remaining time of a lease. */
public final class LeaseTimeToLiveCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "lease timetolive",
                "<leaseID>",
                "Get lease information",
                Flag.bool("keys", "Get keys attached to this lease"));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        long lease =
                LeaseArguments.leaseId(command.positional(), "lease timetolive command needs lease ID as argument");
        boolean keys = command.arguments().isTrue("keys");
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(keys).build();
        try {
            command.format()
                    .leaseTimeToLive(
                            RunningCommand.getResponse(
                                    command.client().rpc().leases().timeToLive(request, command.unlimited())),
                            keys ? AttachedKeys.SHOWN : AttachedKeys.OMITTED);
        } catch (CallFailedException failure) {
            throw new ExitException(ExitCode.BAD_CONNECTION, failure);
        }
    }
}
