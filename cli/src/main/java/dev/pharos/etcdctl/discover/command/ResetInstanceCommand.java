package dev.pharos.etcdctl.discover.command;

import dev.pharos.etcdctl.arguments.CommandSyntax;
import dev.pharos.etcdctl.runtime.Command;
import dev.pharos.etcdctl.runtime.RunningCommand;
import java.util.List;

/** {@code reset}: removes the override of an instance. */
public final class ResetInstanceCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("reset", "SERVICE ID", "Undoes drain, offline and weight for an instance");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> positional = DiscoverContext.positional(command, 2, 2);
        try (DiscoverContext context = DiscoverContext.open(command)) {
            if (!context.admin().clearOverride(positional.get(0), positional.get(1))) {
                // Fails if there is no such instance either, which is probably a typing error.
                context.instance(positional.get(0), positional.get(1));
            }
            InstanceStatusPrinter.print(context, positional.get(0), positional.get(1));
        }
    }
}
