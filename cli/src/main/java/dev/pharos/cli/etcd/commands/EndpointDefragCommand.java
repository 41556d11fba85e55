package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.ErrorText;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteTextDuration;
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
                Futures.getResponse(client.rpc()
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
