package dev.pharos.haproxy.registry;

import static dev.pharos.runtime.text.JsonBuilder.object;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.haproxy.files.AtomicFileWriter;
import dev.pharos.haproxy.files.TextFile;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Stores the preserved instances on disk, because after a restart the registry doesn't have them. Write errors are
 * logged and otherwise ignored. Not thread-safe.
 *
 * <pre>
 *   { "orders": { "since": "2030-01-01T00:00:00Z", "settings": {...}, "instances": { "a": {...} } } }
 * </pre>
 */
final class PreservedInstancesFile {
    private static final System.Logger LOG = System.getLogger(PreservedInstancesFile.class.getName());

    private final Path file;
    private SortedMap<String, PreservedInstances> saved;

    /**
     * The preserved instances of one service.
     *
     * @param since since when exactly these are preserved
     * @param settings the settings of the service, which are needed to call the instances
     */
    record PreservedInstances(Instant since, ServiceSettings settings, List<ServiceInstance> instances) {
        /** Returns the instances that a snapshot preserves; empty if there are none. */
        static Optional<PreservedInstances> of(ServiceSnapshot snapshot) {
            List<ServiceInstance> preserved = snapshot.preserved().stream()
                    .sorted()
                    .flatMap(id -> snapshot.find(id).stream())
                    .filter(instance -> instance.site().equals(SiteShare.LOCAL))
                    .toList();
            return preserved.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new PreservedInstances(Instant.now(), snapshot.settings(), preserved));
        }

        /** Returns a snapshot with these instances, as if they were registered. */
        ServiceSnapshot snapshot() {
            ServiceSnapshot snapshot = ServiceSnapshot.EMPTY.with(settings);
            for (ServiceInstance instance : instances) {
                snapshot = snapshot.with(instance);
            }
            return snapshot;
        }

        private boolean hasSameContent(PreservedInstances other) {
            return settings.equals(other.settings) && instances.equals(other.instances);
        }
    }

    /** Loads the file, if there is one. */
    PreservedInstancesFile(Path file) {
        this.file = file;
        this.saved = load(file);
    }

    /** Returns the preserved instances by service. */
    Map<String, PreservedInstances> all() {
        return saved;
    }

    /** Replaces the preserved instances by those of these snapshots. */
    void keep(Map<String, ServiceSnapshot> services) {
        SortedMap<String, PreservedInstances> now = new TreeMap<>();
        services.forEach((name, snapshot) -> PreservedInstances.of(snapshot).ifPresent(preserved -> {
            PreservedInstances before = saved.get(name);
            now.put(name, before != null && before.hasSameContent(preserved) ? before : preserved);
        }));
        if (!now.equals(saved)) {
            now.forEach((name, preserved) -> {
                if (!preserved.equals(saved.get(name))) {
                    List<String> ids = preserved.instances().stream()
                            .map(ServiceInstance::id)
                            .toList();
                    LOG.log(System.Logger.Level.WARNING, "{0}: keeping lost instances: {1}", name, ids);
                }
            });
            save(now);
        }
    }

    private void save(SortedMap<String, PreservedInstances> now) {
        JsonObject text = new JsonObject();
        now.forEach((name, preserved) -> text.add(name, write(preserved)));
        try {
            AtomicFileWriter.put(List.of(new TextFile(
                    file, new GsonBuilder().setPrettyPrinting().create().toJson(text))));
            saved = now;
        } catch (IOException failure) {
            LOG.log(System.Logger.Level.WARNING, "cannot save the preserved instances: {0}", failure.toString());
        }
    }

    private static JsonObject write(PreservedInstances preserved) {
        JsonObject instances = new JsonObject();
        preserved
                .instances()
                .forEach(instance -> instances.add(instance.id(), json(DiscoveryJsonCodec.encode(instance))));
        return object("since", preserved.since().toString())
                .with("settings", json(DiscoveryJsonCodec.encode(preserved.settings())))
                .with("instances", instances)
                .build();
    }

    private static JsonElement json(Bytes text) {
        return JsonParser.parseString(text.toUtf8());
    }

    private static SortedMap<String, PreservedInstances> load(Path file) {
        SortedMap<String, PreservedInstances> found = new TreeMap<>();
        try {
            JsonParser.parseString(AtomicFileWriter.read(file).orElse("{}"))
                    .getAsJsonObject()
                    .asMap()
                    .forEach((service, json) -> found.put(service, read(service, json.getAsJsonObject())));
            return found;
        } catch (IOException | RuntimeException unusable) {
            LOG.log(System.Logger.Level.WARNING, "cannot read the preserved instances: {0}", unusable.toString());
            return new TreeMap<>();
        }
    }

    private static PreservedInstances read(String service, JsonObject text) {
        return new PreservedInstances(
                Instant.parse(text.get("since").getAsString()),
                DiscoveryJsonCodec.decodeSettings(bytes(text.get("settings"))),
                text.getAsJsonObject("instances").entrySet().stream()
                        .map(one -> DiscoveryJsonCodec.decodeInstance(service, one.getKey(), bytes(one.getValue())))
                        .toList());
    }

    private static Bytes bytes(JsonElement text) {
        return Bytes.fromUtf8(text.toString());
    }
}
