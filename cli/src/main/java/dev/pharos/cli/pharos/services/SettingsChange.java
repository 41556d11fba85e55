package dev.pharos.cli.pharos.services;

import com.google.gson.JsonObject;
import dev.pharos.discovery.catalog.CatalogUpdate;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceSettings;
import java.util.List;
import java.util.TreeSet;

/** A change of the settings of a service in a catalog update. */
public record SettingsChange(String service, ServiceSettings before, ServiceSettings after) {
    /** The changed settings of an update, ordered by service. */
    public static List<SettingsChange> of(CatalogUpdate update) {
        return new TreeSet<>(update.changed())
                .stream()
                        .map(service -> new SettingsChange(
                                service,
                                update.before()
                                        .getOrDefault(service, ServiceSnapshot.EMPTY)
                                        .settings(),
                                update.after()
                                        .getOrDefault(service, ServiceSnapshot.EMPTY)
                                        .settings()))
                        .filter(change -> !change.before.equals(change.after))
                        .toList();
    }

    /** One line of text. */
    public String text() {
        return service + "  settings " + text(before) + " -> " + text(after);
    }

    private static String text(ServiceSettings settings) {
        return settings.values().isEmpty() ? "-" : ServiceFormatter.settings(settings, ", ");
    }

    public JsonObject json() {
        JsonObject object = new JsonObject();
        object.addProperty("event", "settings");
        object.addProperty("service", service);
        object.add("before", RegistryJson.of(before));
        object.add("after", RegistryJson.of(after));
        return object;
    }
}
