package dev.pharos.cli.etcd.commands;

import com.google.protobuf.Message;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.PasswordPrompt;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.StandardInputReader;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.proto.authpb.UserAddOptions;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGetResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserListRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import java.util.List;

/** The commands that begin with {@code user}. */
public final class UserCommands {
    private static final Flag INTERACTIVE_FLAG = Flag.bool(
                    "interactive", "read the password from the terminal; if false, from standard input")
            .withDefault("true");

    private UserCommands() {}

    public static List<Command> all() {
        return List.of(
                Command.of(
                        "user add",
                        "<user name or user:password>",
                        "Adds a new user",
                        UserCommands::add,
                        INTERACTIVE_FLAG,
                        Flag.string("new-user-password", "", "Supply password from the command line flag"),
                        Flag.bool("no-password", "Create a user without password (CN based auth only)")),
                Command.of("user delete", "<user name>", "Deletes a user", UserCommands::delete),
                Command.of(
                        "user get",
                        "<user name>",
                        "Gets detailed information of a user",
                        UserCommands::get,
                        Flag.bool("detail", "Show permissions of roles granted to the user")),
                Command.of("user list", "", "Lists all users", UserCommands::list),
                Command.of(
                        "user passwd",
                        "<user name>",
                        "Changes password of user",
                        UserCommands::password,
                        INTERACTIVE_FLAG),
                Command.of(
                        "user grant-role",
                        "<user name> <role name>",
                        "Grants a role to a user",
                        UserCommands::grantRole),
                Command.of(
                        "user revoke-role",
                        "<user name> <role name>",
                        "Revokes a role from a user",
                        UserCommands::revokeRole));
    }

    private static void add(RunningCommand command) throws InterruptedException {
        String word = command.onlyArgument("user add command requires user name as its argument");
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
            password = readPassword(command, word);
        }
        AuthUserAddRequest request = AuthUserAddRequest.newBuilder()
                .setName(ByteText.toUnicode(user))
                .setPassword(ByteText.toUnicode(password))
                .setOptions(UserAddOptions.newBuilder().setNoPassword(noPassword))
                .build();
        Message response = command.await(command.rpc().auth().addUser(request, command.unlimited()));
        command.format().confirm(response, "User " + user + " created");
    }

    private static void delete(RunningCommand command) throws InterruptedException {
        String name = command.onlyArgument("user delete command requires user name as its argument");
        AuthUserDeleteRequest request = AuthUserDeleteRequest.newBuilder()
                .setName(ByteText.toUnicode(name))
                .build();
        Message response = command.await(command.rpc().auth().deleteUser(request, command.unlimited()));
        command.format().confirm(response, "User " + name + " deleted");
    }

    private static void get(RunningCommand command) throws InterruptedException {
        String user = command.onlyArgument("user get command requires user name as its argument");
        AuthUserGetRequest request = AuthUserGetRequest.newBuilder()
                .setName(ByteText.toUnicode(user))
                .build();
        AuthUserGetResponse response = command.await(command.rpc().auth().user(request, command.unlimited()));
        if (!command.arguments().isTrue("detail")) {
            command.format().user(user, response);
            return;
        }
        command.out().line("User: " + user);
        for (String role : response.getRolesList()) {
            command.out().line("");
            AuthRoleGetRequest detail =
                    AuthRoleGetRequest.newBuilder().setRole(role).build();
            AuthRoleGetResponse permissions = command.await(command.rpc().auth().role(detail, command.unlimited()));
            command.format().role(ByteText.ofUnicode(role), permissions);
        }
    }

    private static void list(RunningCommand command) throws InterruptedException {
        command.positional(0, "user list command requires no arguments");
        AuthUserListRequest request = AuthUserListRequest.getDefaultInstance();
        command.format().users(command.await(command.rpc().auth().users(request, command.unlimited())));
    }

    private static void password(RunningCommand command) throws InterruptedException {
        String user = command.onlyArgument("user passwd command requires user name as its argument");
        AuthUserChangePasswordRequest request = AuthUserChangePasswordRequest.newBuilder()
                .setName(ByteText.toUnicode(user))
                .setPassword(ByteText.toUnicode(readPassword(command, user)))
                .build();
        Message response = command.await(command.rpc().auth().changePassword(request, command.unlimited()));
        command.format().confirm(response, "Password updated");
    }

    private static void grantRole(RunningCommand command) throws InterruptedException {
        List<String> positional =
                command.positional(2, "user grant command requires user name and role name as its argument");
        AuthUserGrantRoleRequest request = AuthUserGrantRoleRequest.newBuilder()
                .setUser(ByteText.toUnicode(positional.get(0)))
                .setRole(ByteText.toUnicode(positional.get(1)))
                .build();
        Message response = command.await(command.rpc().auth().grantRole(request, command.unlimited()));
        command.format().confirm(response, "Role " + positional.get(1) + " is granted to user " + positional.get(0));
    }

    private static void revokeRole(RunningCommand command) throws InterruptedException {
        List<String> positional =
                command.positional(2, "user revoke-role requires user name and role name as its argument");
        AuthUserRevokeRoleRequest request = AuthUserRevokeRoleRequest.newBuilder()
                .setName(ByteText.toUnicode(positional.get(0)))
                .setRole(ByteText.toUnicode(positional.get(1)))
                .build();
        Message response = command.await(command.rpc().auth().revokeRole(request, command.unlimited()));
        command.format().confirm(response, "Role " + positional.get(1) + " is revoked from user " + positional.get(0));
    }

    /** Asks twice for a new password, or reads the first word of standard input. */
    private static String readPassword(RunningCommand command, String user) {
        if (!command.arguments().isTrue("interactive")) {
            String line = new StandardInputReader(command).nextLineOrRest().strip();
            int end = 0;
            while (end < line.length() && !Character.isWhitespace(line.charAt(end))) {
                end++;
            }
            return line.substring(0, end);
        }
        String password = PasswordPrompt.ask(command, "Password of " + user + ": ");
        if (password.isEmpty()) {
            throw ExitException.badArguments("empty password");
        }
        String again = PasswordPrompt.ask(command, "Type password of " + user + " again for confirmation: ");
        if (!password.equals(again)) {
            throw ExitException.badArguments("given passwords are different");
        }
        return password;
    }
}
