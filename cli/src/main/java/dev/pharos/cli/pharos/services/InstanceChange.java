package dev.pharos.cli.pharos.services;

import com.google.gson.JsonObject;
import dev.pharos.discovery.catalog.CatalogUpdate;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/** A change of an instance in a catalog update. */
public record InstanceChange(
        String service, String id, Event event, Optional<ServiceInstance> before, Optional<ServiceInstance> after) {
    /** The type of a change. */
    public enum Event {
        ADDED("came"),
        MODIFIED("changed"),
        /** The registry lost it together with many others, so programs that follow the service keep it for a while. */
        PRESERVED("held"),
        /** It was preserved, and is registered again. */
        RESTORED("back"),
        REMOVED("gone");

        private final String jsonName;

        Event(String jsonName) {
            this.jsonName = jsonName;
        }
    }

    /** The changed instances of an update, ordered by service and id. */
    public static List<InstanceChange> of(CatalogUpdate update) {
        List<InstanceChange> all = new ArrayList<>();
        for (String service : new TreeSet<>(update.changed())) {
            ServiceSnapshot before = update.before().getOrDefault(service, ServiceSnapshot.EMPTY);
            ServiceSnapshot after = update.after().getOrDefault(service, ServiceSnapshot.EMPTY);
            TreeSet<String> ids = new TreeSet<>();
            before.instances().forEach(one -> ids.add(one.id()));
            after.instances().forEach(one -> ids.add(one.id()));
            for (String id : ids) {
                event(id, before, after)
                        .map(event -> new InstanceChange(service, id, event, before.find(id), after.find(id)))
                        .ifPresent(all::add);
            }
        }
        return all;
    }

    private static Optional<Event> event(String id, ServiceSnapshot before, ServiceSnapshot after) {
        if (after.find(id).isEmpty()) {
            return Optional.of(Event.REMOVED);
        }
        boolean wasPreserved = before.preserved().contains(id);
        boolean isPreserved = after.preserved().contains(id);
        if (wasPreserved != isPreserved) {
            return Optional.of(isPreserved ? Event.PRESERVED : Event.RESTORED);
        }
        if (before.find(id).isEmpty()) {
            return Optional.of(Event.ADDED);
        }
        return before.find(id).equals(after.find(id)) ? Optional.empty() : Optional.of(Event.MODIFIED);
    }

    /** One line of text. */
    public String text() {
        String what = switch (event) {
            case ADDED -> "came: " + after.map(InstanceChange::description).orElse("");
            case MODIFIED -> changedFields();
            case PRESERVED -> "lost, but kept, because too many were lost at once";
            case RESTORED -> "back" + (changedFields().isEmpty() ? "" : ": " + changedFields());
            case REMOVED ->
                "gone, was " + before.map(InstanceChange::description).orElse("");
        };
        return service + "/" + id + "  " + what;
    }

    private static String description(ServiceInstance one) {
        return one.status().text() + ", weight " + one.weight() + ", at " + InstanceFormatter.address(one);
    }

    private String changedFields() {
        List<String> changes = new ArrayList<>();
        addChange(changes, "status", one -> one.status().text());
        addChange(changes, "weight", one -> String.valueOf(one.weight()));
        addChange(changes, "host", ServiceInstance::host);
        addChange(changes, "ports", one -> one.ports().toString());
        addChange(changes, "zone", one -> one.attributes().zone());
        addChange(changes, "version", one -> one.attributes().version());
        addChange(changes, "tags", one -> one.attributes().tags().toString());
        addChange(changes, "metadata", one -> one.attributes().metadata().toString());
        addChange(changes, "since", one -> one.registeredAt().toString());
        return String.join(", ", changes);
    }

    private void addChange(List<String> changes, String name, Function<ServiceInstance, String> part) {
        String old = before.map(part).orElse("");
        String current = after.map(part).orElse("");
        if (!old.equals(current)) {
            changes.add(name + " " + (old.isEmpty() ? "-" : old) + " -> " + (current.isEmpty() ? "-" : current));
        }
    }

    public JsonObject json() {
        JsonObject object = new JsonObject();
        object.addProperty("event", event.jsonName);
        object.addProperty("service", service);
        object.addProperty("id", id);
        before.ifPresent(one -> object.add("before", RegistryJson.of(one)));
        after.ifPresent(one -> object.add("after", RegistryJson.of(one)));
        return object;
    }
}
