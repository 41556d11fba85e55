package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.ErrorText;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointResponse;
import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.util.ArrayList;
import java.util.List;

/** {@code endpoint status}: prints version, size, leader and Raft progress of endpoints. */
public final class EndpointStatusCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "endpoint status",
                "",
                "Prints out the status of endpoints specified in `--endpoints` flag",
                EndpointSelection.CLUSTER_FLAG);
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        command.format();
        StatusRequest request = StatusRequest.getDefaultInstance();
        List<EndpointResponse<StatusResponse>> answers = new ArrayList<>();
        boolean failed = false;
        for (String endpoint : EndpointSelection.endpoints(command)) {
            try (Client client = EndpointSelection.clientFor(command, endpoint)) {
                answers.add(new EndpointResponse<>(
                        endpoint, Futures.getResponse(client.rpc().maintenance().status(request, command.timeout()))));
            } catch (CallFailedException failure) {
                failed = true;
                command.printHint(failure, syntax().path());
                String why = ErrorText.of(failure);
                command.printDiagnostic("Failed to get the status of endpoint " + endpoint + " (" + why + ")");
            }
        }
        command.format().statuses(answers);
        if (failed) {
            throw ExitException.silent(ExitCode.ERROR.number());
        }
    }
}
