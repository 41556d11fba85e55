package dev.pharos.etcdctl.discover.command;

import dev.pharos.etcdctl.arguments.CommandSyntax;
import dev.pharos.etcdctl.discover.output.InstanceFormatter;
import dev.pharos.etcdctl.discover.output.RegistryJson;
import dev.pharos.etcdctl.discover.output.ServiceFormatter;
import dev.pharos.etcdctl.discover.registry.FollowerSummary;
import dev.pharos.etcdctl.discover.registry.ServiceRecord;
import dev.pharos.etcdctl.runtime.Command;
import dev.pharos.etcdctl.runtime.RunningCommand;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/** {@code list}: prints all services, or the instances of one. */
public final class ListServicesCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("list", "[SERVICE]", "Lists services, or the instances of one");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> positional = DiscoverContext.positional(command, 0, 1);
        try (DiscoverContext context = DiscoverContext.open(command)) {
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
