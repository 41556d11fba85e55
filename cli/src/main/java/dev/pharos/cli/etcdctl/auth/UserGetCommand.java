package dev.pharos.cli.etcdctl.auth;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.arguments.Flag;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.cli.text.ByteText;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGetResponse;

/** {@code user get}: prints the roles of a user. */
public final class UserGetCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "user get",
                "<user name>",
                "Gets detailed information of a user",
                Flag.bool("detail", "Show permissions of roles granted to the user"));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        String user = UserArguments.requireCount(
                        1, command.positional(), "user get command requires user name as its argument")
                .get(0);
        AuthUserGetRequest request = AuthUserGetRequest.newBuilder()
                .setName(ByteText.toUnicode(user))
                .build();
        AuthUserGetResponse response =
                command.await(command.client().rpc().auth().user(request, command.unlimited()));
        if (!command.arguments().isTrue("detail")) {
            command.format().user(user, response);
            return;
        }
        command.out().line("User: " + user);
        for (String role : response.getRolesList()) {
            command.out().line("");
            AuthRoleGetRequest detail =
                    AuthRoleGetRequest.newBuilder().setRole(role).build();
            command.format()
                    .role(
                            ByteText.ofUnicode(role),
                            command.await(command.client().rpc().auth().role(detail, command.unlimited())));
        }
    }
}
