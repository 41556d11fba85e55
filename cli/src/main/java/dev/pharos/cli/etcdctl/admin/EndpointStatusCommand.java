package dev.pharos.cli.etcdctl.admin;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.output.EndpointResponse;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.ErrorText;
import dev.pharos.cli.runtime.ExitCode;
import dev.pharos.cli.runtime.ExitException;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.client.Client;
import dev.pharos.client.model.CallFailedException;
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
                        endpoint,
                        RunningCommand.getResponse(client.rpc().maintenance().status(request, command.timeout()))));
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
