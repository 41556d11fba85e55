package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.GoNumberParser;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.Client;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.wire.proto.etcdserverpb.MoveLeaderRequest;
import dev.pharos.wire.proto.etcdserverpb.MoveLeaderResponse;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.util.List;

/** {@code move-leader}: transfers leadership to another member. */
public final class MoveLeaderCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("move-leader", "<memberID>", "Transfers leadership to another etcd cluster member.");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        if (command.positional().size() != 1) {
            throw ExitException.badArguments("move-leader command needs 1 argument");
        }
        long target = memberId(command.positional().get(0));
        command.format();
        List<String> endpoints = command.endpoints();
        for (String endpoint : endpoints) {
            try (Client client = EndpointSelection.clientFor(command, endpoint)) {
                StatusResponse status = command.await(
                        client.rpc().maintenance().status(StatusRequest.getDefaultInstance(), command.timeout()));
                if (status.getLeader() == status.getHeader().getMemberId()) {
                    MoveLeaderRequest request =
                            MoveLeaderRequest.newBuilder().setTargetID(target).build();
                    MoveLeaderResponse response =
                            command.await(client.rpc().maintenance().moveLeader(request, command.timeout()));
                    command.format().leaderMoved(status.getLeader(), target, response);
                    return;
                }
            }
        }
        throw ExitException.badArguments("no leader endpoint given at [" + String.join(" ", endpoints) + "]");
    }

    private static long memberId(String digits) {
        try {
            return GoNumberParser.parseUint(digits, 16);
        } catch (IllegalArgumentException wrong) {
            throw ExitException.badArguments(String.valueOf(wrong.getMessage()));
        }
    }
}
