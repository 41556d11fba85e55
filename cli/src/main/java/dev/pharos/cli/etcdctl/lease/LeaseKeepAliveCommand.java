package dev.pharos.cli.etcdctl.lease;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.arguments.Flag;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.ExitCode;
import dev.pharos.cli.runtime.ExitException;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.cli.text.EtcdNumberFormat;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import java.time.Duration;

/** {@code lease keep-alive}: renews a lease once, or until it ends. */
public final class LeaseKeepAliveCommand implements Command {
    /** For the first renewal, before the TTL of the lease is known. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(10);

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "lease keep-alive",
                "<leaseID>",
                "Keeps leases alive (renew)",
                Flag.bool("once", "Resets the keep-alive time to its original value and exits immediately"));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        long lease =
                LeaseArguments.leaseId(command.positional(), "lease keep-alive command needs lease ID as argument");
        if (command.arguments().isTrue("once")) {
            renewOnce(command, lease);
        } else {
            keepAlive(command, lease);
        }
    }

    private static void renewOnce(RunningCommand command, long lease) throws InterruptedException {
        try {
            LeaseKeepAliveResponse response = renew(command, lease, command.unlimited());
            if (response.getTTL() == 0) {
                throw new ExitException(ExitCode.BAD_CONNECTION, EtcdError.LEASE_NOT_FOUND.message());
            }
            command.format().leaseRenewed(response);
        } catch (CallFailedException failure) {
            throw new ExitException(ExitCode.BAD_CONNECTION, failure);
        }
    }

    private static void keepAlive(RunningCommand command, long lease) throws InterruptedException {
        try {
            LeaseKeepAliveResponse response = renew(command, lease, FIRST_TIMEOUT);
            while (response.getTTL() > 0) {
                command.format().leaseRenewed(response);
                command.out().flush();
                Duration third = Duration.ofSeconds(response.getTTL()).dividedBy(3);
                Thread.sleep(third.toMillis());
                response = renew(command, lease, third.multipliedBy(2));
            }
        } catch (CallFailedException over) {
            // No renewal within the TTL: the lease has expired or is about to, so the same message applies.
            command.out().flush();
        }
        command.out().line("lease " + EtcdNumberFormat.hex16(lease) + " expired or revoked.");
    }

    private static LeaseKeepAliveResponse renew(RunningCommand command, long lease, Duration timeout)
            throws InterruptedException {
        return RunningCommand.getResponse(command.client().rpc().leases().renew(lease, timeout));
    }
}
