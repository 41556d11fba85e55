package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.etcd.commands.KeyRangeArguments.RawKeyRange;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.Client;
import dev.pharos.client.model.Endpoint;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.DefragmentRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import java.util.function.UnaryOperator;

/** Makes sure that a check starts with an empty prefix, and deletes the test keys afterwards. */
final class TestKeyCleanup {
    private final RunningCommand command;
    private final Client client;
    private final RawKeyRange range;

    TestKeyCleanup(RunningCommand command, Client client) {
        this.command = command;
        this.client = client;
        this.range = KeyRangeArguments.prefix(command.arguments().string("prefix"));
    }

    /**
     * Requires that there are no keys with the prefix, because the check would delete them.
     *
     * @param quoting formats the command in the error that deletes the keys
     * @throws ExitException if there are keys
     */
    void requireNoKeys(UnaryOperator<String> quoting) throws InterruptedException {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.rangeEnd())
                .setLimit(1)
                .build();
        if (command.await(client.rpc().kv().range(request, command.timeout())).getKvsCount() > 0) {
            String prefix = command.arguments().string("prefix");
            throw new ExitException(
                    ExitCode.INVALID_INPUT,
                    "prefix " + GoStringLiterals.quote(prefix) + " has keys. Delete with "
                            + quoting.apply("etcdctl del --prefix " + prefix) + " first");
        }
    }

    void deleteKeys() throws InterruptedException {
        DeleteRangeRequest request = DeleteRangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.rangeEnd())
                .build();
        long revision = command.await(client.rpc().kv().delete(request, command.unlimited()))
                .getHeader()
                .getRevision();
        if (command.arguments().isTrue("auto-compact")) {
            compact(revision);
        }
        if (command.arguments().isTrue("auto-defrag")) {
            for (String endpoint : command.endpoints()) {
                defragment(endpoint);
            }
        }
    }

    private void compact(long revision) throws InterruptedException {
        command.out().line("Compacting with revision " + revision).flush();
        CompactionRequest request = CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(true)
                .build();
        command.await(client.rpc().kv().compact(request, command.unlimited()));
        command.out().line("Compacted with revision " + revision).flush();
    }

    private void defragment(String endpoint) throws InterruptedException {
        command.out().line("Defragmenting " + GoStringLiterals.quote(endpoint)).flush();
        try (Client one = client.forEndpoint(Endpoint.parse(endpoint))) {
            command.await(
                    one.rpc().maintenance().defragment(DefragmentRequest.getDefaultInstance(), command.unlimited()));
        }
        command.out().line("Defragmented " + GoStringLiterals.quote(endpoint)).flush();
    }
}
