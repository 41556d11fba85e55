package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.Client;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.runtime.process.ExitException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** {@code make-mirror}: mirrors keys to another cluster. */
public final class MakeMirrorCommand implements Command {
    private static final List<String> DESTINATION_FLAGS =
            List.of("cert", "key", "cacert", "insecure-transport", "user", "password");

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "make-mirror",
                "[options] <destination>",
                "Makes a mirror at the destination etcd cluster",
                Flag.string(
                        "dest-cacert", "", "Verify certificates of TLS enabled secure servers using this CA bundle"),
                Flag.string(
                        "dest-cert",
                        "",
                        "Identify secure client using this TLS certificate file for the destination cluster"),
                Flag.bool("dest-insecure-transport", "Disable transport security for client connections")
                        .withDefault("true"),
                Flag.string("dest-key", "", "Identify secure client using this TLS key file"),
                Flag.string(
                        "dest-password",
                        "",
                        "Destination password for authentication (if this option is used, --dest-user should not"
                                + " include password)"),
                Flag.string(
                        "dest-prefix",
                        "",
                        "destination prefix to mirror a prefix to a different prefix in the destination cluster"),
                Flag.string(
                        "dest-user",
                        "",
                        "Destination username[:password] for authentication (prompt if password is not supplied)"),
                Flag.integer(
                        "max-txn-ops",
                        "128",
                        "Maximum number of operations permitted in a transaction during syncing updates"),
                Flag.bool("no-dest-prefix", "mirror key-values to the root of the destination cluster"),
                Flag.string("prefix", "", "Key-value prefix to mirror"),
                Flag.integer("rev", "0", "Specify the kv revision to start to mirror"));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        String endpoint = command.onlyArgument("make-mirror takes one destination argument");
        ParsedArguments arguments = command.arguments();
        if (arguments.isTrue("no-dest-prefix")
                && !arguments.string("dest-prefix").isEmpty()) {
            throw ExitException.badArguments(
                    "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
        }
        command.format();
        try (Client destination =
                command.client(destinationArguments(arguments), List.of(endpoint), "Destination Password: ")) {
            new KeyMirror(command, command.client(), destination).run();
        }
    }

    /** Moves the values of {@code --dest-*} flags to the flags for the source, which configure a client. */
    static ParsedArguments destinationArguments(ParsedArguments arguments) {
        Map<String, String> values = new HashMap<>(arguments.values());
        // The credentials for the source must never be sent to the destination.
        ConnectionFlags.ALL.stream()
                .map(ConnectionFlags.Definition::name)
                .filter(flag -> !flag.endsWith("-timeout"))
                .forEach(values::remove);
        for (String flag : DESTINATION_FLAGS) {
            values.remove(flag);
            if (arguments.isSet("dest-" + flag)) {
                values.put(flag, arguments.string("dest-" + flag));
            }
        }
        return new ParsedArguments(values, arguments.defaults(), arguments.positional(), arguments.countAfterDashes());
    }
}
