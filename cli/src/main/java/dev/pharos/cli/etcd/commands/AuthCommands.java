package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.etcd.commands.UserCommands.UserArguments;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.ErrorText;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.AuthDisableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthStatusRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;

/** The commands that begin with {@code auth}. */
public final class AuthCommands {
    private static final String ROOT = "root";

    private AuthCommands() {}

    /** {@code auth enable}: turns authentication on, and creates the role {@code root} if it is missing. */
    public static Command enable() {
        return Command.of(new CommandSyntax("auth enable", "", "Enables authentication"), AuthCommands::enable);
    }

    private static void enable(RunningCommand command) throws InterruptedException {
        UserArguments.requireCount(0, command.positional(), "auth enable command does not accept any arguments");
        AuthRpc auth = command.client().rpc().auth();
        try {
            try {
                enable(command, auth);
            } catch (CallFailedException failure) {
                if (!failure.is(EtcdError.ROOT_ROLE_MISSING)) {
                    throw failure;
                }
                createRootRole(command, auth);
                enable(command, auth);
            }
        } catch (CallFailedException failure) {
            throw ErrorText.toExit(ExitCode.ERROR, failure);
        }
        command.out().line("Authentication Enabled");
    }

    private static void enable(RunningCommand command, AuthRpc auth) throws InterruptedException {
        Futures.getResponse(auth.enable(AuthEnableRequest.getDefaultInstance(), command.timeout()));
    }

    /** Creates the role unless it exists, and grants it to the user {@code root}. */
    private static void createRootRole(RunningCommand command, AuthRpc auth) throws InterruptedException {
        try {
            Futures.getResponse(
                    auth.addRole(AuthRoleAddRequest.newBuilder().setName(ROOT).build(), command.timeout()));
        } catch (CallFailedException failure) {
            if (!failure.is(EtcdError.ROLE_EXISTS)) {
                throw failure;
            }
        }
        AuthUserGrantRoleRequest grant = AuthUserGrantRoleRequest.newBuilder()
                .setUser(ROOT)
                .setRole(ROOT)
                .build();
        Futures.getResponse(auth.grantRole(grant, command.timeout()));
    }

    /** {@code auth disable}: turns authentication off. */
    public static Command disable() {
        return Command.of(new CommandSyntax("auth disable", "", "Disables authentication"), AuthCommands::disable);
    }

    private static void disable(RunningCommand command) throws InterruptedException {
        UserArguments.requireCount(0, command.positional(), "auth disable command does not accept any arguments");
        command.await(
                command.client().rpc().auth().disable(AuthDisableRequest.getDefaultInstance(), command.timeout()));
        command.out().line("Authentication Disabled");
    }

    /** {@code auth status}: prints whether authentication is on, and the auth revision. */
    public static Command status() {
        return Command.of(new CommandSyntax("auth status", "", "Returns authentication status"), AuthCommands::status);
    }

    private static void status(RunningCommand command) throws InterruptedException {
        UserArguments.requireCount(0, command.positional(), "auth status command does not accept any arguments");
        command.format()
                .authStatus(command.await(command.client()
                        .rpc()
                        .auth()
                        .status(AuthStatusRequest.getDefaultInstance(), command.timeout())));
    }
}
