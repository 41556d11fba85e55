package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.BatchedDeletion;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.value.KeyRange;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** {@code del}: deletes a key or a range of keys. */
public final class DeleteCommand implements Command {
    static final List<Flag> FLAGS = List.of(
            Flag.bool("from-key", "delete keys that are greater than or equal to the given key using byte compare"),
            Flag.bool("prefix", "delete keys with matching prefix"),
            Flag.bool("prev-kv", "return deleted key-value pairs"),
            Flag.bool("range", "delete range of keys without delay"));

    private static final Flag SPLIT =
            Flag.bool("split", "delete a large range in several requests, which is not atomic (not in etcd)");
    private static final long DELAY_SECONDS = 2;

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "del",
                "<key> [range_end]",
                "Removes the specified key or range of keys [key, range_end)",
                Stream.concat(FLAGS.stream(), Stream.of(SPLIT)).toList());
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        DeleteRangeRequest request = request(command.arguments());
        boolean splits = command.arguments().isTrue("split");
        if (splits && request.getPrevKv()) {
            throw ExitException.badArguments("`--split` and `--prev-kv` cannot be set at the same time");
        }
        command.client();
        List<String> positional = command.positional();
        if (positional.size() > 1 && !command.arguments().isTrue("range")) {
            warnAndWait(command, positional.get(0), positional.get(1));
        }
        long earlier = splits
                ? BatchedDeletion.trim(
                        command.client().kv().withTimeout(command.timeout()),
                        KeyRange.from(request.getKey(), request.getRangeEnd()))
                : 0;
        DeleteRangeResponse last = command.await(command.rpc().kv().delete(request, command.timeout()));
        command.format()
                .deleted(
                        last.toBuilder().setDeleted(earlier + last.getDeleted()).build());
    }

    /** Gives a user who meant two keys, not a range, time to interrupt the command. */
    private static void warnAndWait(RunningCommand command, String key, String end) throws InterruptedException {
        command.printDiagnostic("Warning: Keys between \"" + key + "\" and \"" + end
                + "\" will be deleted. Please interrupt the command within next 2 seconds to cancel."
                + " You can provide \"--range\" flag to avoid the delay.");
        if (new CountDownLatch(1).await(DELAY_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("the latch is never released");
        }
    }

    /** @throws ExitException if the arguments are invalid */
    static DeleteRangeRequest request(ParsedArguments arguments) {
        List<String> positional = arguments.positional();
        if (positional.isEmpty() || positional.size() > 2) {
            throw ExitException.badArguments(
                    "del command needs one argument as key and an optional argument as range_end");
        }
        KeyRangeArguments.RawKeyRange range = KeyRangeArguments.parse(arguments);
        return DeleteRangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.rangeEnd())
                .setPrevKv(arguments.isTrue("prev-kv"))
                .build();
    }
}
