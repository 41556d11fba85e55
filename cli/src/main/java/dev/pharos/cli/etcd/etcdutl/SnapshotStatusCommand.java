package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.recovery.datadir.SnapshotStatusReader;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ProgressLine;
import java.nio.file.Path;

/** {@code snapshot status}: prints hash, revision, number of keys, size and version of a snapshot. */
final class SnapshotStatusCommand implements EtcdutlCommand {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "snapshot status", "<filename> [flags]", "Gets backend snapshot status of a given file");
    }

    @Override
    public void run(ParsedArguments arguments, ToolContext context) {
        if (arguments.positional().size() != 1) {
            throw ExitException.badArguments("snapshot status requires exactly one argument");
        }
        EtcdutlFormat format = EtcdutlFormat.named(arguments.string(EtcdutlCommands.WRITE_OUT));
        Path file = ToolContext.path(arguments.positional().get(0));
        // A program may read the other formats through a terminal, as with "docker exec -t".
        boolean isForPeople = format == EtcdutlFormat.SIMPLE || format == EtcdutlFormat.TABLE;
        ProgressLine progress = isForPeople ? context.progress() : ProgressLine.disabled();
        context.out().print(format.status(SnapshotStatusReader.read(file, progress)));
    }
}
