package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.ChildProcess;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Runs a program for each event of a watch. */
final class EventCommand {
    private final RunningCommand runningCommand;
    private final List<String> command;

    EventCommand(RunningCommand runningCommand, List<String> command) {
        this.runningCommand = runningCommand;
        this.command = command;
    }

    /**
     * Runs the program for each event, one after the other.
     *
     * @throws ExitException if it fails
     */
    void run(WatchResponse response) throws InterruptedException {
        for (Event event : response.getEventsList()) {
            Map<String, String> variables = new LinkedHashMap<>();
            variables.put(
                    "ETCD_WATCH_REVISION", Long.toString(response.getHeader().getRevision()));
            variables.put(
                    "ETCD_WATCH_EVENT_TYPE", GoStringLiterals.quote(event.getType().name()));
            variables.put(
                    "ETCD_WATCH_KEY", GoStringLiterals.quote(ByteText.of(event.getKv().getKey())));
            variables.put(
                    "ETCD_WATCH_VALUE",
                    GoStringLiterals.quote(ByteText.of(event.getKv().getValue())));
            try {
                int status = ChildProcess.run(runningCommand, command, variables);
                if (status != 0) {
                    throw ExitException.ofChildProcess(status);
                }
            } catch (ExitException failed) {
                runningCommand.printDiagnostic("command " + commandText() + " error (" + failed.text() + ")");
                throw ExitException.silent(ExitCode.ERROR.number());
            }
        }
    }

    private String commandText() {
        return command.stream().map(GoStringLiterals::quote).collect(Collectors.joining(" ", "[", "]"));
    }
}
