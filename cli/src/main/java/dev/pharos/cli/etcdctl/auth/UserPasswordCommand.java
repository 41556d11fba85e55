package dev.pharos.cli.etcdctl.auth;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.cli.text.ByteText;
import dev.pharos.wire.proto.etcdserverpb.AuthUserChangePasswordRequest;

/** {@code user passwd}: changes the password of a user. */
public final class UserPasswordCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "user passwd", "<user name>", "Changes password of user", NewPasswordReader.INTERACTIVE_FLAG);
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        String user = UserArguments.requireCount(
                        1, command.positional(), "user passwd command requires user name as its argument")
                .get(0);
        AuthUserChangePasswordRequest request = AuthUserChangePasswordRequest.newBuilder()
                .setName(ByteText.toUnicode(user))
                .setPassword(ByteText.toUnicode(NewPasswordReader.read(command, user)))
                .build();
        command.format()
                .passwordChanged(
                        command.await(command.client().rpc().auth().changePassword(request, command.unlimited())));
    }
}
