package dev.pharos.haproxy.render;

import dev.pharos.discovery.model.InstanceFilters;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import dev.pharos.haproxy.registry.RegistrySnapshot.PlainKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The template functions that read the registry, the environment and files. Not thread-safe. */
final class RegistryFunctions {
    private static final Map<String, Object> FREE_SLOT =
            Map.of("address", "127.0.0.1:1", "weight", 0, "enabled", false, "zone", "");

    private final Map<String, String> environment;
    private final TemplateLoader files;
    private final Map<String, Map<String, Object>> serviceModels = new HashMap<>();
    private final Set<String> wanted = new LinkedHashSet<>();
    private final Set<Template> companions = new LinkedHashSet<>();
    private final SortedMap<String, String> rejected = new TreeMap<>();
    private RegistrySnapshot snapshot = RegistrySnapshot.EMPTY;
    private @Nullable Template current;

    RegistryFunctions(Map<String, String> environment, TemplateLoader files) {
        this.environment = environment;
        this.files = files;
    }

    /** Sets the snapshot for the next templates, and forgets everything about the last one. */
    void setSnapshot(RegistrySnapshot next) {
        snapshot = next;
        serviceModels.clear();
        wanted.clear();
        companions.clear();
        rejected.clear();
    }

    /** Sets the template that is rendered next. */
    void setTemplate(Template next) {
        current = next;
    }

    /** Returns the templates that {@code renderFile} has requested since the last call. */
    List<Template> takeRequestedTemplates() {
        List<Template> taken = List.copyOf(companions);
        companions.clear();
        return taken;
    }

    /** Returns the services that are denied some of their routes, with the reasons. */
    SortedMap<String, String> rejected() {
        return rejected;
    }

    /** Returns the prefixes of keys that templates have read, but that the snapshot doesn't cover. */
    Set<String> wanted() {
        return wanted;
    }

    /** Returns the services whose settings have these values; all services if there are no conditions. */
    List<Map<String, Object>> services(TemplateArguments given) {
        Map<String, String> conditions = given.conditions();
        return snapshot.services().entrySet().stream()
                .filter(service ->
                        service.getValue().settings().values().entrySet().containsAll(conditions.entrySet()))
                .map(service -> serviceModels.computeIfAbsent(
                        service.getKey(), name -> TemplateModel.ofService(name, service.getValue())))
                .toList();
    }

    /** Returns a setting of a service, or the default from the template, or an empty string. */
    String setting(TemplateArguments given) {
        ServiceSnapshot service = snapshot.members(given.text("service"));
        return service.settings()
                .get(given.text("name"))
                .orElseGet(() -> given.optional("otherwise").orElse(""));
    }

    /** Returns the instances of a service; none if the service doesn't exist. */
    List<Map<String, Object>> instances(TemplateArguments given) {
        String service = given.text("0");
        return TemplateModel.ofInstances(
                service, snapshot.members(service), InstanceFilters.matching(given.conditions()));
    }

    /**
     * Assigns instances to server slots, some of them free, for a HAProxy that can change servers but not add any.
     * Instances mostly keep their slot when others are added or removed, although no state is stored. The number of
     * slots is a multiple of the step.
     */
    List<Map<String, Object>> slots(TemplateArguments given) {
        String service = given.text("service");
        List<Map<String, Object>> instances =
                TemplateModel.ofInstances(service, snapshot.members(service), any -> true);
        int step = given.number("step", 10);
        if (step < 1) {
            throw new IllegalArgumentException("the step of slots() must be at least 1, not " + step);
        }
        int places = (instances.size() / step + 1) * step;
        Map<Integer, Map<String, Object>> slots = new TreeMap<>();
        for (Map<String, Object> instance : instances) {
            int place = Math.floorMod(String.valueOf(instance.get("id")).hashCode(), places);
            while (slots.containsKey(place)) {
                place = (place + 1) % places;
            }
            slots.put(place, slot(place, instance, false));
        }
        for (int place = 0; place < places; place++) {
            slots.putIfAbsent(place, slot(place, FREE_SLOT, true));
        }
        return List.copyOf(slots.values());
    }

    private static Map<String, Object> slot(int place, Map<String, Object> what, boolean free) {
        Map<String, Object> slot = new LinkedHashMap<>(what);
        slot.put("name", "slot" + (place + 1));
        slot.put("number", place + 1);
        slot.put("free", free);
        return slot;
    }

    List<Map<String, Object>> routes(TemplateArguments given) {
        Routes routes = Routes.of(snapshot);
        rejected.putAll(routes.rejected());
        return routes.lines();
    }

    /** Schedules another template, whose file is written next to the current one, and returns the path of that file. */
    String renderFile(TemplateArguments given) {
        Template asking = Objects.requireNonNull(current);
        Template companion = asking.beside(given.text("template"));
        if (companion.target().equals(asking.target())) {
            throw new IllegalArgumentException("renderFile would overwrite " + asking.target());
        }
        companions.add(companion);
        return companion.target().toString();
    }

    String key(TemplateArguments given) {
        String name = given.text("name");
        return find(name).orElseThrow(() -> new IllegalArgumentException("there is no key \"" + name + "\""));
    }

    String keyOr(TemplateArguments given) {
        return find(given.text("name")).orElseGet(() -> given.text("otherwise"));
    }

    /**
     * Returns the value of a key. If the snapshot doesn't cover the key, it returns an empty string, and the template
     * is rendered again later.
     */
    private Optional<String> find(String name) {
        String parent = name.substring(0, name.lastIndexOf('/') + 1);
        String prefix = parent.isEmpty() ? name : parent;
        Optional<SortedMap<String, PlainKey>> keys = snapshot.keysWithPrefix(prefix);
        if (keys.isEmpty()) {
            wanted.add(prefix);
            return Optional.of("");
        }
        return Optional.ofNullable(keys.get().get(name)).map(PlainKey::value);
    }

    List<Map<String, Object>> tree(TemplateArguments given) {
        String prefix = given.text("prefix");
        Optional<SortedMap<String, PlainKey>> keys = snapshot.keysWithPrefix(prefix);
        if (keys.isEmpty()) {
            wanted.add(prefix);
            return List.of();
        }
        return keys.get().values().stream()
                .map(key -> Map.<String, Object>of(
                        "key", key.key(),
                        "name", key.key().substring(prefix.length()),
                        "value", key.value(),
                        "revision", key.revision()))
                .toList();
    }

    String env(TemplateArguments given) {
        String name = given.text("name");
        return Optional.ofNullable(environment.get(name))
                .or(() -> given.optional("otherwise"))
                .orElseThrow(
                        () -> new IllegalArgumentException("the environment variable \"" + name + "\" is not set"));
    }

    String file(TemplateArguments given) {
        try {
            return files.read(Path.of(given.text("path")).toAbsolutePath());
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot read the file: " + failure, failure);
        }
    }
}
