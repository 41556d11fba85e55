package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.PasswordPrompt;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.StandardInputReader;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.proto.authpb.UserAddOptions;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetRequest;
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

    private UserCommands() {}

    /** {@code user add}: creates a user. */
    public static Command add() {
        return Command.of(
                new CommandSyntax(
                        "user add",
                        "<user name or user:password>",
                        "Adds a new user",
                        NewPasswordReader.INTERACTIVE_FLAG,
                        Flag.string("new-user-password", "", "Supply password from the command line flag"),
                        Flag.bool("no-password", "Create a user without password (CN based auth only)")),
                UserCommands::add);
    }

    private static void add(RunningCommand command) throws InterruptedException {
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

    /** {@code user delete}: deletes a user. */
    public static Command delete() {
        return Command.of(new CommandSyntax("user delete", "<user name>", "Deletes a user"), UserCommands::delete);
    }

    private static void delete(RunningCommand command) throws InterruptedException {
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

    /** {@code user get}: prints the roles of a user. */
    public static Command get() {
        return Command.of(
                new CommandSyntax(
                        "user get",
                        "<user name>",
                        "Gets detailed information of a user",
                        Flag.bool("detail", "Show permissions of roles granted to the user")),
                UserCommands::get);
    }

    private static void get(RunningCommand command) throws InterruptedException {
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

    /** {@code user list}: prints all users. */
    public static Command list() {
        return Command.of(new CommandSyntax("user list", "", "Lists all users"), UserCommands::list);
    }

    private static void list(RunningCommand command) throws InterruptedException {
        UserArguments.requireCount(0, command.positional(), "user list command requires no arguments");
        command.format()
                .users(command.await(command.client()
                        .rpc()
                        .auth()
                        .users(AuthUserListRequest.getDefaultInstance(), command.unlimited())));
    }

    /** {@code user passwd}: changes the password of a user. */
    public static Command password() {
        return Command.of(
                new CommandSyntax(
                        "user passwd", "<user name>", "Changes password of user", NewPasswordReader.INTERACTIVE_FLAG),
                UserCommands::password);
    }

    private static void password(RunningCommand command) throws InterruptedException {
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

    /** {@code user grant-role}: gives a role to a user. */
    public static Command grantRole() {
        return Command.of(
                new CommandSyntax("user grant-role", "<user name> <role name>", "Grants a role to a user"),
                UserCommands::grantRole);
    }

    private static void grantRole(RunningCommand command) throws InterruptedException {
        List<String> positional = UserArguments.requireCount(
                2, command.positional(), "user grant command requires user name and role name as its argument");
        AuthUserGrantRoleRequest request = AuthUserGrantRoleRequest.newBuilder()
                .setUser(ByteText.toUnicode(positional.get(0)))
                .setRole(ByteText.toUnicode(positional.get(1)))
                .build();
        command.format()
                .roleGranted(
                        positional.get(0),
                        positional.get(1),
                        command.await(command.client().rpc().auth().grantRole(request, command.unlimited())));
    }

    /** {@code user revoke-role}: takes a role from a user. */
    public static Command revokeRole() {
        return Command.of(
                new CommandSyntax("user revoke-role", "<user name> <role name>", "Revokes a role from a user"),
                UserCommands::revokeRole);
    }

    private static void revokeRole(RunningCommand command) throws InterruptedException {
        List<String> positional = UserArguments.requireCount(
                2, command.positional(), "user revoke-role requires user name and role name as its argument");
        AuthUserRevokeRoleRequest request = AuthUserRevokeRoleRequest.newBuilder()
                .setName(ByteText.toUnicode(positional.get(0)))
                .setRole(ByteText.toUnicode(positional.get(1)))
                .build();
        command.format()
                .roleRevoked(
                        positional.get(0),
                        positional.get(1),
                        command.await(command.client().rpc().auth().revokeRole(request, command.unlimited())));
    }

    /** Reads the password of a new user, or a new password. */
    private static final class NewPasswordReader {
        static final Flag INTERACTIVE_FLAG = new Flag(
                "interactive",
                Flag.NO_SHORTHAND,
                Flag.ValueType.BOOL,
                "true",
                "read the password from the terminal; if false, from standard input");

        /** Asks twice for the password, or reads the first word of standard input. */
        static String read(RunningCommand command, String user) {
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

    /** Checks the arguments of commands for users and roles. */
    static final class UserArguments {
        private UserArguments() {}

        /** @throws ExitException with this message unless there are exactly {@code count} arguments */
        static List<String> requireCount(int count, List<String> positional, String message) {
            if (positional.size() != count) {
                throw ExitException.badArguments(message);
            }
            return positional;
        }
    }
}
