package dev.pharos.cli.pharos.services;

import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.discovery.catalog.CatalogUpdate;
import dev.pharos.discovery.catalog.SelfPreservationOptions;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.ShutdownSignals;
import dev.pharos.runtime.text.TerminalText;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** {@code watch}: prints changes of services as their consumers see them. */
public final class WatchServicesCommand implements Command {
    private static final long POLL_MILLIS = 100;
    private static final int QUEUE_CAPACITY = 64;
    /** A working registry confirms the state every few seconds. */
    private static final Duration STALE_AFTER = Duration.ofSeconds(15);

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax("watch", "[SERVICE]", "Shows all instances, and then each change");
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        List<String> positional = ServicesContext.positional(command, 0, 1);
        try (ServicesContext context = ServicesContext.openFollowing(command, ServicesContext.keysOf(command))) {
            String prefix = positional.isEmpty()
                    ? context.keys().rootPrefix()
                    : ExitException.checkingArguments(() -> context.keys().servicePrefix(positional.get(0)));
            // The catalog would retry silently after a wrong address, password or permission. A read fails.
            context.client().kv().withTimeout(context.timeout()).get(prefix);
            ShutdownSignals signals = command.signals();
            try (ServiceCatalog catalog = ServiceCatalog.open(
                    context.client(),
                    context.keys(),
                    prefix,
                    ServiceCatalog.Options.of(SelfPreservationOptions.defaults()))) {
                follow(catalog, context, command, signals);
            }
        }
    }

    private static void follow(
            ServiceCatalog catalog, ServicesContext context, RunningCommand command, ShutdownSignals signals)
            throws InterruptedException {
        BlockingQueue<CatalogUpdate> updates = new ArrayBlockingQueue<>(QUEUE_CAPACITY);
        catalog.addListener(update -> enqueue(update, updates));
        boolean isStale = false;
        while (!signals.isReceived()) {
            CatalogUpdate update = updates.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
            if (update != null) {
                InstanceChange.of(update).forEach(change -> print(change.text(), change.json(), context));
                SettingsChange.of(update).forEach(change -> print(change.text(), change.json(), context));
            }
            if (isStale != catalog.age().compareTo(STALE_AFTER) > 0) {
                isStale = !isStale;
                command.printDiagnostic(
                        isStale
                                ? "the registry does not respond; changes are not shown"
                                : "the registry responds again");
            }
        }
    }

    /** Blocks the listener while the queue is full, which delays only this watch. */
    private static void enqueue(CatalogUpdate update, BlockingQueue<CatalogUpdate> updates) {
        try {
            updates.put(update);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    private static void print(String text, JsonObject object, ServicesContext context) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        object.addProperty("time", now.toString());
        LocalTime time = LocalTime.ofInstant(now, ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS);
        context.print(
                () -> DateTimeFormatter.ISO_LOCAL_TIME.format(time) + "  " + TerminalText.line(text) + "\n",
                () -> object);
    }

    /** A change of an instance in a catalog update. */
    private record InstanceChange(
            String service, String id, Event event, Optional<ServiceInstance> before, Optional<ServiceInstance> after) {
        /** The type of a change. */
        enum Event {
            ADDED("came"),
            MODIFIED("changed"),
            /** The registry lost it together with many others, so consumers preserve it for a while. */
            PRESERVED("preserved"),
            /** It was preserved, and is registered again. */
            RESTORED("back"),
            REMOVED("gone");

            private final String jsonName;

            Event(String jsonName) {
                this.jsonName = jsonName;
            }
        }

        /** The changed instances of an update, ordered by service and id. */
        static List<InstanceChange> of(CatalogUpdate update) {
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
        String text() {
            String what = switch (event) {
                case ADDED -> "added: " + after.map(InstanceChange::description).orElse("");
                case MODIFIED -> changedFields();
                case PRESERVED -> "missing, but retained because too many instances disappeared at once";
                case RESTORED -> "registered again" + (changedFields().isEmpty() ? "" : ": " + changedFields());
                case REMOVED ->
                    "removed, was " + before.map(InstanceChange::description).orElse("");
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

        JsonObject json() {
            JsonObject object = new JsonObject();
            object.addProperty("event", event.jsonName);
            object.addProperty("service", service);
            object.addProperty("id", id);
            before.ifPresent(one -> object.add("before", RegistryJson.of(one)));
            after.ifPresent(one -> object.add("after", RegistryJson.of(one)));
            return object;
        }
    }

    /** A change of the settings of a service in a catalog update. */
    private record SettingsChange(String service, ServiceSettings before, ServiceSettings after) {
        /** The changed settings of an update, ordered by service. */
        static List<SettingsChange> of(CatalogUpdate update) {
            List<SettingsChange> all = new ArrayList<>();
            for (String service : new TreeSet<>(update.changed())) {
                ServiceSnapshot before = update.before().getOrDefault(service, ServiceSnapshot.EMPTY);
                ServiceSnapshot after = update.after().getOrDefault(service, ServiceSnapshot.EMPTY);
                if (!before.settings().equals(after.settings())) {
                    all.add(new SettingsChange(service, before.settings(), after.settings()));
                }
            }
            return all;
        }

        /** One line of text. */
        String text() {
            return service + "  settings " + text(before) + " -> " + text(after);
        }

        private static String text(ServiceSettings settings) {
            return settings.values().isEmpty() ? "-" : ServiceCommands.formatSettings(settings, ", ");
        }

        JsonObject json() {
            JsonObject object = new JsonObject();
            object.addProperty("event", "settings");
            object.addProperty("service", service);
            object.add("before", RegistryJson.of(before));
            object.add("after", RegistryJson.of(after));
            return object;
        }
    }
}
