package dev.pharos.cli.etcdctl.lease;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.ErrorText;
import dev.pharos.cli.runtime.ExitCode;
import dev.pharos.cli.runtime.ExitException;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;

/** {@code lease revoke}: revokes a lease, which deletes its keys. */
public final class LeaseRevokeCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("lease revoke", "<leaseID>", "Revokes leases");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        long lease = LeaseArguments.leaseId(command.positional(), "lease revoke command needs 1 argument");
        LeaseRevokeRequest request =
                LeaseRevokeRequest.newBuilder().setID(lease).build();
        try {
            command.format()
                    .leaseRevoked(
                            lease,
                            RunningCommand.getResponse(
                                    command.client().rpc().leases().revoke(request, command.timeout())));
        } catch (CallFailedException failure) {
            throw new ExitException(ExitCode.ERROR, "failed to revoke lease (" + ErrorText.of(failure) + ")");
        }
    }
}
