package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.proto.etcdserverpb.DowngradeRequest;
import dev.pharos.wire.proto.etcdserverpb.DowngradeRequest.DowngradeAction;
import dev.pharos.wire.proto.etcdserverpb.DowngradeResponse;
import java.util.List;
import java.util.Locale;

/** The commands that begin with {@code downgrade}, which takes the cluster to an older version. */
public final class DowngradeCommands {
    private DowngradeCommands() {}

    public static List<Command> all() {
        return List.of(
                Command.of(
                        "downgrade validate",
                        "<TARGET_VERSION>",
                        "Validate downgrade capability before starting downgrade",
                        command -> send(command, DowngradeAction.VALIDATE, targetVersion(command))),
                Command.of(
                        "downgrade enable",
                        "<TARGET_VERSION>",
                        "Start a downgrade action to cluster",
                        command -> send(command, DowngradeAction.ENABLE, targetVersion(command))),
                Command.of(
                        "downgrade cancel",
                        "",
                        "Cancel the ongoing downgrade action to cluster",
                        command -> send(command, DowngradeAction.CANCEL, "")));
    }

    private static String targetVersion(RunningCommand command) {
        return command.onlyArgument(
                command.positional().isEmpty() ? "TARGET_VERSION not provided" : "too many arguments");
    }

    private static void send(RunningCommand command, DowngradeAction action, String version)
            throws InterruptedException {
        DowngradeRequest request = DowngradeRequest.newBuilder()
                .setAction(action)
                .setVersion(ByteText.toUnicode(version))
                .build();
        DowngradeResponse response = command.await(command.rpc().maintenance().downgrade(request, command.timeout()));
        String text = "Downgrade " + action.name().toLowerCase(Locale.ROOT) + " success, cluster version "
                + ByteText.of(response.getVersionBytes());
        command.format().confirmClusterChange(response, text);
    }
}
