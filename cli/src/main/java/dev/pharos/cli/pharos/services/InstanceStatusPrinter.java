package dev.pharos.cli.pharos.services;

import dev.pharos.cli.pharos.services.RegistryReader.ServiceRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Prints an instance after a change, as the registry now has it. */
final class InstanceStatusPrinter {
    private InstanceStatusPrinter() {}

    /** Prints nothing if the registry has no instance or override left. Warns if no instance is available any more. */
    static void print(ServicesContext context, String service, String id) {
        Optional<ServiceRecord> record = context.registry().service(service);
        record.flatMap(all -> Optional.ofNullable(all.recordsById().get(id)))
                .ifPresent(one -> context.print(
                        () -> new InstanceFormatter(Instant.now()).list(List.of(one)), () -> RegistryJson.of(one)));
        if (record.filter(all -> !all.instances().isEmpty() && all.available() == 0)
                .isPresent()) {
            context.warn("no instance of " + service + " is available now");
        }
    }
}
