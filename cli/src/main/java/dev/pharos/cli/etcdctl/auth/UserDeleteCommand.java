package dev.pharos.cli.etcdctl.auth;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.cli.text.ByteText;
import dev.pharos.wire.proto.etcdserverpb.AuthUserDeleteRequest;

/** {@code user delete}: deletes a user. */
public final class UserDeleteCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("user delete", "<user name>", "Deletes a user");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        String name = UserArguments.requireCount(
                        1, command.positional(), "user delete command requires user name as its argument")
                .get(0);
        AuthUserDeleteRequest request = AuthUserDeleteRequest.newBuilder()
                .setName(ByteText.toUnicode(name))
                .build();
        command.format()
                .userDeleted(
                        name, command.await(command.client().rpc().auth().deleteUser(request, command.unlimited())));
    }
}
