package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.etcd.commands.SnapshotDownload.SavedSnapshot;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import java.util.List;

/** {@code snapshot save}: saves a snapshot of a member to a file. */
public final class SnapshotSaveCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("snapshot save", "<filename>", "Stores an etcd node backend snapshot to a given file");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        if (command.positional().size() != 1) {
            throw ExitException.badArguments("snapshot save expects one argument <filename>");
        }
        String name = command.positional().get(0);
        command.format();
        List<String> endpoints = command.endpoints();
        if (endpoints.size() != 1) {
            throw new ExitException(
                    ExitCode.INTERRUPTED,
                    "snapshot must be requested to one selected node, not multiple [" + String.join(" ", endpoints)
                            + "]");
        }
        SavedSnapshot saved = new SnapshotDownload(command, name, endpoints.get(0)).save();
        command.out().line("Snapshot saved at " + name);
        if (!saved.version().isEmpty()) {
            command.out().line("Server version " + saved.version());
        }
    }
}
