package dev.pharos.cli.pharos.services;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.RegistryReader.FollowerSummary;
import dev.pharos.cli.pharos.services.RegistryReader.ServiceRecord;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/** {@code list}: prints all services, or the instances of one. */
public final class ListServicesCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("list", "[SERVICE]", "Lists services, or the instances of one", ServicesContext.SITE);
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> positional = ServicesContext.positional(command, 0, 1);
        try (ServicesContext context = ServicesContext.openSite(command)) {
            if (positional.isEmpty()) {
                Collection<ServiceRecord> all = context.registry().services().values();
                context.print(() -> ServiceFormatter.list(all), () -> RegistryJson.list(all, RegistryJson::of));
            } else {
                ServiceRecord service = context.service(positional.get(0));
                context.print(
                        () -> new InstanceFormatter(Instant.now()).list(service.records()),
                        () -> RegistryJson.list(service.records(), RegistryJson::of));
                FollowerSummary summary = context.registry().followers(service.name());
                if (summary.holdingCount() > 0) {
                    context.warn(service.name() + ": " + summary.text());
                }
            }
        }
    }
}
