package dev.pharos.cli.etcdctl.auth;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.arguments.Flag;
import dev.pharos.cli.arguments.ParsedArguments;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.cli.text.ByteText;
import dev.pharos.wire.proto.authpb.UserAddOptions;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;

/** {@code user add}: creates a user. */
public final class UserAddCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "user add",
                "<user name or user:password>",
                "Adds a new user",
                NewPasswordReader.INTERACTIVE_FLAG,
                Flag.string("new-user-password", "", "Supply password from the command line flag"),
                Flag.bool("no-password", "Create a user without password (CN based auth only)"));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        String word = UserArguments.requireCount(
                        1, command.positional(), "user add command requires user name as its argument")
                .get(0);
        ParsedArguments arguments = command.arguments();
        String given = arguments.string("new-user-password");
        int colon = word.indexOf(':');
        boolean noPassword = arguments.isTrue("no-password");
        String user = word;
        String password = "";
        if (!noPassword && !given.isEmpty()) {
            password = given;
        } else if (!noPassword && colon >= 0) {
            user = word.substring(0, colon);
            password = word.substring(colon + 1);
        } else if (!noPassword) {
            password = NewPasswordReader.read(command, word);
        }
        AuthUserAddRequest request = AuthUserAddRequest.newBuilder()
                .setName(ByteText.toUnicode(user))
                .setPassword(ByteText.toUnicode(password))
                .setOptions(UserAddOptions.newBuilder().setNoPassword(noPassword))
                .build();
        command.format()
                .userAdded(user, command.await(command.client().rpc().auth().addUser(request, command.unlimited())));
    }
}
