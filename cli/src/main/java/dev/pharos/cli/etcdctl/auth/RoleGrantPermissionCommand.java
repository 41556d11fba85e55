package dev.pharos.cli.etcdctl.auth;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.etcdctl.key.KeyRangeArguments.RawKeyRange;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.ExitException;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.cli.text.ByteText;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import java.util.List;
import java.util.Locale;

/** {@code role grant-permission}: allows a role to read or write keys. */
public final class RoleGrantPermissionCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "role grant-permission",
                "[options] <role name> <permission type> <key> [endkey]",
                "Grants a key to a role",
                PermissionKeyArguments.FLAGS);
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> positional = command.positional();
        if (positional.size() < 3) {
            throw ExitException.badArguments(
                    "role grant command requires role name, permission type, and key [endkey] as its argument");
        }
        Permission.Type type = type(positional.get(1));
        RawKeyRange range = PermissionKeyArguments.parse(command.arguments(), positional.subList(2, positional.size()));
        AuthRoleGrantPermissionRequest request = AuthRoleGrantPermissionRequest.newBuilder()
                .setName(ByteText.toUnicode(positional.get(0)))
                .setPerm(Permission.newBuilder()
                        .setPermType(type)
                        .setKey(range.key())
                        .setRangeEnd(range.rangeEnd()))
                .build();
        command.format()
                .permissionGranted(
                        positional.get(0),
                        command.await(command.client().rpc().auth().grantPermission(request, command.unlimited())));
    }

    private static Permission.Type type(String word) {
        return switch (word.toUpperCase(Locale.ROOT)) {
            case "READ" -> Permission.Type.READ;
            case "WRITE" -> Permission.Type.WRITE;
            case "READWRITE" -> Permission.Type.READWRITE;
            default -> throw ExitException.badArguments("invalid permission type: " + word);
        };
    }
}
