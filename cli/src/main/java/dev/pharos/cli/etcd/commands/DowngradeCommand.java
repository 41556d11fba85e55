package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.proto.etcdserverpb.DowngradeRequest;
import dev.pharos.wire.proto.etcdserverpb.DowngradeRequest.DowngradeAction;
import java.util.List;
import java.util.Locale;

/** {@code downgrade}: validates, enables or cancels a downgrade of the cluster to an older version. */
public final class DowngradeCommand implements Command {
    private final DowngradeAction action;

    private DowngradeCommand(DowngradeAction action) {
        this.action = action;
    }

    public static DowngradeCommand validation() {
        return new DowngradeCommand(DowngradeAction.VALIDATE);
    }

    public static DowngradeCommand enabling() {
        return new DowngradeCommand(DowngradeAction.ENABLE);
    }

    public static DowngradeCommand cancellation() {
        return new DowngradeCommand(DowngradeAction.CANCEL);
    }

    @Override
    public CommandSyntax syntax() {
        String name = action.name().toLowerCase(Locale.ROOT);
        return switch (action) {
            case VALIDATE ->
                syntax(name, "<TARGET_VERSION>", "Validate downgrade capability before starting downgrade");
            case ENABLE -> syntax(name, "<TARGET_VERSION>", "Start a downgrade action to cluster");
            case CANCEL -> syntax(name, "", "Cancel the ongoing downgrade action to cluster");
            case UNRECOGNIZED -> throw new IllegalStateException("no command asks for this");
        };
    }

    private static CommandSyntax syntax(String name, String arguments, String summary) {
        return new CommandSyntax("downgrade " + name, arguments, summary);
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> positional = command.positional();
        String version = "";
        if (action != DowngradeAction.CANCEL) {
            if (positional.isEmpty()) {
                throw ExitException.badArguments("TARGET_VERSION not provided");
            }
            if (positional.size() > 1) {
                throw ExitException.badArguments("too many arguments");
            }
            version = positional.get(0);
        }
        DowngradeRequest request = DowngradeRequest.newBuilder()
                .setAction(action)
                .setVersion(ByteText.toUnicode(version))
                .build();
        command.format()
                .downgrade(
                        action,
                        command.await(command.client().rpc().maintenance().downgrade(request, command.timeout())));
    }
}
