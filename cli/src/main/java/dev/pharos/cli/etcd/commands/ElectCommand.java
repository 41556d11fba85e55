package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.ShutdownSignals;
import java.util.List;

/** {@code elect}: campaigns in an election, or observes it. */
public final class ElectCommand implements Command {
    private static final long TTL_SECONDS = 60;

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "elect",
                "<election-name> [proposal]",
                "Observes and participates in leader election",
                Flag.bool("listen", "observation mode").withShorthand('l'));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> positional = command.positional();
        if (positional.isEmpty() || positional.size() > 2) {
            throw ExitException.badArguments(
                    "elect takes one election name argument and an optional proposal argument");
        }
        boolean listens = command.arguments().isTrue("listen");
        if (positional.size() == 1 && !listens) {
            throw ExitException.badArguments("no proposal argument but -l not set");
        }
        if (positional.size() == 2 && listens) {
            throw ExitException.badArguments("proposal given but -l is set");
        }
        command.client();
        ShutdownSignals signals = command.signals();
        if (listens) {
            new ElectionObserver(command, positional.get(0), signals).run();
        } else {
            campaign(command, positional.get(0), positional.get(1), signals);
        }
    }

    private static void campaign(RunningCommand command, String name, String proposal, ShutdownSignals signals)
            throws InterruptedException {
        try (ContenderKey key = ContenderKey.create(command, name, TTL_SECONDS)) {
            key.put(proposal);
            key.acquire(signals);
            command.format().range(key.get());
            command.out().flush();
            if (!key.awaitShutdownOrLoss(signals)) {
                throw new ExitException(ExitCode.ERROR, "elect: session expired");
            }
            key.delete();
        }
    }
}
