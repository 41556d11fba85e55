package dev.pharos.cli.pharos.services;

import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.RegistryReader.FollowerSummary;
import dev.pharos.cli.pharos.services.RegistryReader.ServiceRecord;
import java.time.Instant;
import java.util.List;

/** {@code show}: prints the details of a service or of one instance. */
public final class ShowServiceCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "show", "SERVICE [ID]", "Shows the details of a service or of one instance", ServicesContext.SITE);
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> positional = ServicesContext.positional(command, 1, 2);
        try (ServicesContext context = ServicesContext.openSite(command)) {
            RegistryReader registry = context.registry();
            if (positional.size() == 2) {
                InstanceRecord instance = context.instance(positional.get(0), positional.get(1));
                context.print(() -> details(registry, instance), () -> json(registry, instance));
            } else {
                ServiceRecord service = context.service(positional.get(0));
                context.print(() -> details(registry, service), () -> json(registry, service));
            }
        }
    }

    private static String details(RegistryReader registry, InstanceRecord instance) {
        return new InstanceFormatter(Instant.now())
                .details(instance, registry.lease(instance.lease()), registry.lease(instance.overrideLease()));
    }

    private static JsonObject json(RegistryReader registry, InstanceRecord instance) {
        return RegistryJson.of(instance, registry.lease(instance.lease()), registry.lease(instance.overrideLease()));
    }

    private static String details(RegistryReader registry, ServiceRecord service) {
        StringBuilder text = new StringBuilder(ServiceFormatter.details(service, registry.followers(service.name())));
        service.records().forEach(instance -> text.append('\n').append(details(registry, instance)));
        return text.toString();
    }

    private static JsonObject json(RegistryReader registry, ServiceRecord service) {
        JsonObject object = RegistryJson.of(service);
        FollowerSummary summary = registry.followers(service.name());
        object.addProperty("followers", summary.count());
        object.addProperty("followersHolding", summary.holdingCount());
        object.add("known", RegistryJson.list(service.records(), instance -> json(registry, instance)));
        return object;
    }
}
