package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.ErrorText;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointResponse;
import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.wire.proto.etcdserverpb.HashKVRequest;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;
import java.util.ArrayList;
import java.util.List;

/** {@code endpoint hashkv}: prints the hash of the key-value history of each endpoint. */
public final class EndpointHashKvCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "endpoint hashkv",
                "",
                "Prints the KV history hash for each endpoint in --endpoints",
                EndpointSelection.CLUSTER_FLAG,
                Flag.integer("rev", "0", "maximum revision to hash (default: latest revision)"));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        command.format();
        HashKVRequest request = HashKVRequest.newBuilder()
                .setRevision(command.arguments().integer("rev"))
                .build();
        List<EndpointResponse<HashKVResponse>> answers = new ArrayList<>();
        String failed = "";
        for (String endpoint : EndpointSelection.endpoints(command)) {
            try (Client client = EndpointSelection.clientFor(command, endpoint)) {
                answers.add(new EndpointResponse<>(
                        endpoint, Futures.getResponse(client.rpc().maintenance().hashKv(request, command.timeout()))));
            } catch (CallFailedException failure) {
                failed = ErrorText.of(failure);
                command.printHint(failure, syntax().path());
                command.printDiagnostic("Failed to get the hash of endpoint " + endpoint + " (" + failed + ")");
            }
        }
        command.format().hashes(answers);
        if (!failed.isEmpty()) {
            throw new ExitException(ExitCode.ERROR, failed);
        }
    }
}
