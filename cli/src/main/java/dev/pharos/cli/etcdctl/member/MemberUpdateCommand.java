package dev.pharos.cli.etcdctl.member;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.arguments.Flag;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.wire.proto.etcdserverpb.MemberUpdateRequest;
import java.util.List;

/** {@code member update}: changes the peer URLs of a member. */
public final class MemberUpdateCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "member update",
                "<memberID>",
                "Updates a member in the cluster",
                new Flag(
                        "peer-urls",
                        Flag.NO_SHORTHAND,
                        Flag.ValueType.STRINGS,
                        "",
                        "comma separated peer URLs for the updated member."));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        long member = MemberArguments.memberId(command.positional(), "member ID is not provided");
        List<String> urls = PeerUrlArguments.parse(command.arguments());
        MemberUpdateRequest request = MemberUpdateRequest.newBuilder()
                .setID(member)
                .addAllPeerURLs(urls)
                .build();
        command.format()
                .memberUpdated(
                        member, command.await(command.client().rpc().cluster().update(request, command.timeout())));
    }
}
