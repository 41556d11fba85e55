package dev.pharos.cli.etcdctl.member;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteRequest;

/** {@code member promote}: turns a learner into a voter. */
public final class MemberPromoteCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("member promote", "<memberID>", "Promotes a non-voting member in the cluster");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        long member = MemberArguments.memberId(command.positional(), "member ID is not provided");
        MemberPromoteRequest request =
                MemberPromoteRequest.newBuilder().setID(member).build();
        command.format()
                .memberPromoted(
                        member, command.await(command.client().rpc().cluster().promote(request, command.timeout())));
    }
}
