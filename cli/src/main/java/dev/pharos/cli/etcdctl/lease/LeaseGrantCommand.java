package dev.pharos.cli.etcdctl.lease;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.ErrorText;
import dev.pharos.cli.runtime.ExitCode;
import dev.pharos.cli.runtime.ExitException;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import java.util.List;

/** {@code lease grant}: creates a lease. */
public final class LeaseGrantCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("lease grant", "<ttl>", "Creates leases");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> positional = command.positional();
        if (positional.size() != 1) {
            throw ExitException.badArguments("lease grant command needs TTL argument");
        }
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                .setTTL(LeaseArguments.ttlSeconds(positional.get(0)))
                .build();
        try {
            command.format()
                    .leaseGranted(RunningCommand.getResponse(
                            command.client().rpc().leases().grant(request, command.timeout())));
        } catch (CallFailedException failure) {
            throw new ExitException(ExitCode.ERROR, "failed to grant lease (" + ErrorText.of(failure) + ")");
        }
    }
}
