package dev.pharos.cli.etcdctl.member;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.arguments.Flag;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.ExitCode;
import dev.pharos.cli.runtime.ExitException;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;

/** {@code member list}: prints all members. */
public final class MemberListCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "member list",
                "",
                "Lists all members in the cluster",
                Flag.string("consistency", "l", "Linearizable(l) or Serializable(s)"));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        boolean linearizable = switch (command.arguments().string("consistency")) {
            case "l" -> true;
            case "s" -> false;
            default ->
                throw new ExitException(
                        ExitCode.BAD_FEATURE,
                        "unknown consistency flag \"" + command.arguments().string("consistency") + "\"");
        };
        MemberListRequest request =
                MemberListRequest.newBuilder().setLinearizable(linearizable).build();
        command.format().members(command.await(command.client().rpc().cluster().list(request, command.timeout())));
    }
}
