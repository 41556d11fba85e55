package dev.pharos.etcdctl.lease;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.etcdctl.arguments.CommandSyntax;
import dev.pharos.etcdctl.arguments.Flag;
import dev.pharos.etcdctl.output.KeyFormat.AttachedKeys;
import dev.pharos.etcdctl.runtime.Command;
import dev.pharos.etcdctl.runtime.ExitCode;
import dev.pharos.etcdctl.runtime.ExitException;
import dev.pharos.etcdctl.runtime.RunningCommand;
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
