package dev.pharos.cli.etcdctl.admin;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.ErrorText;
import dev.pharos.cli.runtime.ExitCode;
import dev.pharos.cli.runtime.ExitException;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.cli.text.ByteTextDuration;
import dev.pharos.client.Client;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.proto.etcdserverpb.DefragmentRequest;
import java.time.Duration;

/** {@code defrag}: defragments the storage of members, one after the other. */
public final class EndpointDefragCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "defrag",
                "",
                "Defragments the storage of the etcd members with given endpoints",
                EndpointSelection.CLUSTER_FLAG);
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        command.format();
        boolean failed = false;
        for (String endpoint : EndpointSelection.endpoints(command)) {
            long start = System.nanoTime();
            try (Client client = EndpointSelection.clientFor(command, endpoint)) {
                RunningCommand.getResponse(client.rpc()
                        .maintenance()
                        .defragment(DefragmentRequest.getDefaultInstance(), command.timeout()));
                command.out()
                        .line("Finished defragmenting etcd member[" + endpoint + "]. took " + since(start))
                        .flush();
            } catch (CallFailedException failure) {
                failed = true;
                String why = ErrorText.of(failure);
                command.printDiagnostic(
                        "Failed to defragment etcd member[" + endpoint + "]. took " + since(start) + ". (" + why + ")");
            }
        }
        if (failed) {
            throw ExitException.silent(ExitCode.ERROR.number());
        }
    }

    private static String since(long start) {
        return ByteTextDuration.format(Duration.ofNanos(System.nanoTime() - start));
    }
}
