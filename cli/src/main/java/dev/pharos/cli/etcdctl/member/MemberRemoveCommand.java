package dev.pharos.cli.etcdctl.member;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveRequest;

/** {@code member remove}: removes a member. */
public final class MemberRemoveCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("member remove", "<memberID>", "Removes a member from the cluster");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        long member = MemberArguments.memberId(command.positional(), "member ID is not provided");
        MemberRemoveRequest request =
                MemberRemoveRequest.newBuilder().setID(member).build();
        command.format()
                .memberRemoved(
                        member, command.await(command.client().rpc().cluster().remove(request, command.timeout())));
    }
}
