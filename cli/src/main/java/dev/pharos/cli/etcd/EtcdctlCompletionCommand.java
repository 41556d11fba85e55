package dev.pharos.cli.etcd;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.ShellCompletion;
import dev.pharos.cli.frame.UsageException;
import java.util.List;
import java.util.function.Supplier;

/** {@code completion}: prints a completion script for a shell. */
final class EtcdctlCompletionCommand implements Command {
    private final Supplier<ShellCompletion> completion;

    EtcdctlCompletionCommand(Supplier<ShellCompletion> completion) {
        this.completion = completion;
    }

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "completion", "[" + String.join("|", ShellCompletion.SHELLS) + "]", "Generate completion script");
    }

    @Override
    public void run(RunningCommand command) {
        List<String> positional = command.positional();
        if (positional.size() != 1) {
            throw new UsageException("accepts 1 arg(s), received " + positional.size());
        }
        String shell = positional.get(0);
        if (!ShellCompletion.SHELLS.contains(shell)) {
            throw new UsageException("invalid argument \"" + shell + "\" for \"etcdctl completion\"");
        }
        command.out().print(completion.get().script(shell));
    }
}
