package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.GoNumberParser;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;

/** {@code compaction}: compacts the history of keys up to a revision. */
public final class CompactCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "compaction",
                "<revision>",
                "Compacts the event history in etcd",
                Flag.bool("physical", "wait for compaction to physically remove all old revisions"));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        long revision = revision(command.onlyArgument("compaction command needs 1 argument"));
        CompactionRequest request = CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(command.arguments().isTrue("physical"))
                .build();
        command.await(command.rpc().kv().compact(request, command.timeout()));
        command.out().line("compacted revision " + revision);
    }

    private static long revision(String digits) {
        try {
            return GoNumberParser.parseInt(digits, 10);
        } catch (IllegalArgumentException wrong) {
            throw ExitException.error(String.valueOf(wrong.getMessage()));
        }
    }
}
