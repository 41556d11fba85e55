package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.ChildProcess;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.ShutdownSignals;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import java.util.List;
import java.util.Map;

/** {@code lock}: holds a lock until it is interrupted, or while a command runs. */
public final class LockCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "lock",
                "<lockname> [exec-command arg1 arg2 ...]",
                "Acquires a named lock",
                Flag.integer("ttl", "10", "timeout for session"));
    }

    @Override
    public void run(RunningCommand runningCommand) throws InterruptedException {
        List<String> positional = runningCommand.positional();
        if (positional.isEmpty()) {
            throw ExitException.badArguments("lock takes a lock name argument and an optional command to execute");
        }
        runningCommand.client();
        ShutdownSignals signals = runningCommand.signals();
        try (ContenderKey key = ContenderKey.create(
                runningCommand, positional.get(0), runningCommand.arguments().integer("ttl"))) {
            key.put("");
            key.acquire(signals);
            if (positional.size() > 1) {
                runCommand(runningCommand, key, positional.subList(1, positional.size()));
            } else {
                holdUntilShutdown(runningCommand, key, signals);
            }
        }
    }

    private static void runCommand(RunningCommand runningCommand, ContenderKey key, List<String> command)
            throws InterruptedException {
        Map<String, String> variables =
                Map.of("ETCD_LOCK_KEY", key.key(), "ETCD_LOCK_REV", Long.toString(key.revision()));
        int status;
        try {
            status = ChildProcess.run(runningCommand, command, variables);
        } finally {
            key.delete();
        }
        if (status != 0) {
            throw ExitException.ofChildProcess(status);
        }
    }

    private static void holdUntilShutdown(RunningCommand runningCommand, ContenderKey key, ShutdownSignals signals)
            throws InterruptedException {
        RangeResponse held = key.get();
        if (held.getKvsCount() == 0) {
            throw ExitException.error("lock lost on init");
        }
        runningCommand.format().range(held);
        runningCommand.out().flush();
        if (!key.awaitShutdownOrLoss(signals)) {
            throw ExitException.error("session expired");
        }
        key.delete();
    }
}
