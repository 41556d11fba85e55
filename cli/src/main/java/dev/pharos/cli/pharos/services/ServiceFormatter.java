package dev.pharos.cli.pharos.services;

import dev.pharos.cli.pharos.services.RegistryReader.FollowerSummary;
import dev.pharos.cli.pharos.services.RegistryReader.ServiceRecord;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.runtime.text.AlignedColumns;
import java.util.Collection;
import java.util.stream.Collectors;

/** Formats services as text. */
final class ServiceFormatter {
    private ServiceFormatter() {}

    /** A table with one line for each service. */
    static String list(Collection<ServiceRecord> services) {
        AlignedColumns table = AlignedColumns.withHead("SERVICE", "INSTANCES", "AVAILABLE", "STATES");
        for (ServiceRecord service : services) {
            table.row(
                    service.name(),
                    String.valueOf(service.instances().size()),
                    String.valueOf(service.available()),
                    states(service));
        }
        return table.toString();
    }

    private static String states(ServiceRecord service) {
        return service.states().entrySet().stream()
                .map(state -> state.getValue() + " " + state.getKey().text())
                .collect(Collectors.joining(", "));
    }

    /** The details of one service, without its instances. */
    static String details(ServiceRecord service, FollowerSummary summary) {
        return service.name() + "\n"
                + AlignedColumns.indented()
                        .row("instances", String.valueOf(service.instances().size()))
                        .row("available", String.valueOf(service.available()))
                        .row("followers", summary.count() + (summary.holdingCount() == 0 ? "" : "; " + summary.text()))
                        .row("settings", service.problem() + settings(service.settings(), ", "));
    }

    /** The settings as {@code name=value}, the notation of the command {@code settings}. */
    static String settings(ServiceSettings settings, String separator) {
        return settings.values().entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .collect(Collectors.joining(separator));
    }
}
