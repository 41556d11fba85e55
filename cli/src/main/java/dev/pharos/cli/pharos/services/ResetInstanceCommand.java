package dev.pharos.cli.pharos.services;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.RunningCommand;
import java.util.List;

/** {@code reset}: removes the override of an instance. */
public final class ResetInstanceCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("reset", "SERVICE ID", "Undoes drain, offline and weight for an instance");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> positional = ServicesContext.positional(command, 2, 2);
        String service = positional.get(0);
        String id = positional.get(1);
        try (ServicesContext context = ServicesContext.open(command)) {
            context.requireNames(service, id);
            if (!context.admin().clearOverride(service, id)) {
                // Fails if there is no such instance either, which is probably a typing error.
                context.instance(service, id);
            }
            InstanceStatusPrinter.print(context, service, id);
        }
    }
}
