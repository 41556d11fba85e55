package dev.pharos.server.console.page;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the registered instances, in the layout and the format of the discovery client. */
final class RegistryReader {
    private static final String INSTANCES = "instances";
    private static final String OVERRIDES = "overrides";
    private static final Set<String> AVAILABLE = Set.of("up", "warming", "degraded");
    private static final Set<String> UNAVAILABLE = Set.of("failing", "draining", "maintenance");
    private static final int DEFAULT_WEIGHT = 100;
    private static final int MAX_WEIGHT = 1_000_000;
    private static final int MAX_PORT = 65_535;
    private static final int MAX_JSON_BYTES = 256 * 1024;

    private final KeyReader keys;
    private final String folder;

    /** What an operator has set for an instance. */
    record InstanceOverride(Optional<String> status, Optional<Integer> weight, String reason) {}

    /** What an instance says about itself. */
    record Registered(
            String host,
            Map<String, Integer> ports,
            String status,
            int weight,
            String zone,
            String version,
            List<String> tags,
            Map<String, String> metadata) {
        Registered {
            if (host.isBlank() || ports.values().stream().anyMatch(port -> port < 1 || port > MAX_PORT)) {
                throw new IllegalArgumentException("no address");
            }
        }
    }

    /**
     * An instance of a service.
     *
     * @param registered empty if the value is malformed; clients ignore such an instance
     * @param override empty if there is no such pair, or it is malformed
     */
    record Instance(
            String service,
            String id,
            EncodedKeyValue pair,
            Optional<Registered> registered,
            Optional<EncodedKeyValue> overridePair,
            Optional<InstanceOverride> override) {
        String status() {
            return registered
                    .map(own -> override.flatMap(InstanceOverride::status).orElse(own.status()))
                    .orElse("malformed");
        }

        int weight() {
            return registered
                    .map(own -> override.flatMap(InstanceOverride::weight).orElse(own.weight()))
                    .orElse(0);
        }

        boolean takesCalls() {
            return AVAILABLE.contains(status())
                    && weight() > 0
                    && registered.filter(own -> !own.ports().isEmpty()).isPresent();
        }
    }

    /** The service and the instance that a key belongs to. */
    record InstanceName(String service, String id) {}

    RegistryReader(PageRequest request) {
        this(request.keys(), folderOf(request));
    }

    RegistryReader(KeyReader keys, String folder) {
        this.keys = keys;
        this.folder = folder;
    }

    /** Returns the first part of the registry's keys. */
    static String folderOf(PageRequest request) {
        return request.text("folder").isEmpty() ? "discovery" : request.text("folder");
    }

    /** Returns the keys of a service, or of all services if the name is empty. */
    KeyRange rangeOf(String service) {
        return KeyRange.prefix(Bytes.fromUtf8(folder + "/" + (service.isEmpty() ? "" : service + "/")));
    }

    Bytes instanceKey(InstanceName name) {
        return Bytes.fromUtf8(String.join("/", folder, name.service(), INSTANCES, name.id()));
    }

    boolean hasInstances(String service) {
        return keys.count(KeyRange.prefix(instanceKey(new InstanceName(service, ""))))
                        .orElse(1)
                > 0;
    }

    Bytes overrideKey(String service, String id) {
        return Bytes.fromUtf8(String.join("/", folder, service, OVERRIDES, id));
    }

    Bytes settingsKey(String service) {
        return Bytes.fromUtf8(String.join("/", folder, service, "settings"));
    }

    /**
     * Passes the instances of a service, or of all if the name is empty, to a visitor until it returns false or the
     * time is up.
     */
    void forEachInstance(String service, Predicate<Instance> visitor) {
        keys.scan(
                rangeOf(service),
                pair -> !keys.isOutOfTime()
                        && parseInstanceKey(pair.key())
                                .map(name -> toInstance(name, pair))
                                .map(visitor::test)
                                .orElse(true));
    }

    Optional<InstanceName> parseInstanceKey(Bytes key) {
        return parse(key, INSTANCES);
    }

    Optional<InstanceName> parseOverrideKey(Bytes key) {
        return parse(key, OVERRIDES);
    }

    private Optional<InstanceName> parse(Bytes key, String type) {
        String[] parts = key.toUtf8().substring(folder.length() + 1).split("/", -1);
        return parts.length == 3 && parts[1].equals(type)
                ? Optional.of(new InstanceName(parts[0], parts[2]))
                : Optional.empty();
    }

    private Instance toInstance(InstanceName name, EncodedKeyValue pair) {
        Optional<EncodedKeyValue> override = keys.get(overrideKey(name.service(), name.id()));
        Optional<Registered> registered = decodeInstance(pair.value())
                .filter(own -> !name.service().isEmpty() && !name.id().isEmpty());
        return new Instance(
                name.service(),
                name.id(),
                pair,
                registered,
                override,
                override.flatMap(RegistryReader::decodeOverride));
    }

    static Optional<InstanceOverride> decodeOverride(EncodedKeyValue pair) {
        return decode(pair.value(), json -> new InstanceOverride(status(json), weight(json), string(json, "reason")));
    }

    static Optional<Registered> decodeInstance(Bytes value) {
        return decode(
                value,
                json -> new Registered(
                        hostOf(json),
                        entries(json.getAsJsonObject("ports"), JsonElement::getAsInt),
                        status(json).orElse("up"),
                        weight(json).orElse(DEFAULT_WEIGHT),
                        string(json, "zone"),
                        string(json, "version"),
                        json.has("tags")
                                ? json.getAsJsonArray("tags").asList().stream()
                                        .map(JsonElement::getAsString)
                                        .toList()
                                : List.of(),
                        entries(json.getAsJsonObject("metadata"), JsonElement::getAsString)));
    }

    private static String hostOf(JsonObject json) {
        if (json.has("since")) {
            // Clients ignore an instance whose time they can't read.
            Instant unused = Instant.parse(string(json, "since"));
        }
        return json.get("host").getAsString();
    }

    Map<String, String> settingsOf(String service) {
        return keys.get(settingsKey(service))
                .flatMap(pair -> decode(pair.value(), json -> entries(json, JsonElement::getAsString)))
                .orElse(Map.of());
    }

    /** Decodes a JSON object; empty if it is malformed in any way. Anyone may have written it. */
    static <T> Optional<T> decode(Bytes value, Function<JsonObject, T> decoder) {
        try {
            return value.length() > MAX_JSON_BYTES
                    ? Optional.empty()
                    : Optional.of(
                            decoder.apply(JsonParser.parseString(value.toUtf8()).getAsJsonObject()));
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }

    private static Optional<String> status(JsonObject json) {
        Optional<String> status = Optional.ofNullable(json.get("status"))
                .map(text -> text.getAsString().toLowerCase(Locale.ROOT));
        if (status.isPresent() && !AVAILABLE.contains(status.get()) && !UNAVAILABLE.contains(status.get())) {
            throw new IllegalArgumentException("unknown status");
        }
        return status;
    }

    private static Optional<Integer> weight(JsonObject json) {
        Optional<Integer> weight = Optional.ofNullable(json.get("weight")).map(JsonElement::getAsInt);
        if (weight.orElse(0) < 0 || weight.orElse(0) > MAX_WEIGHT) {
            throw new IllegalArgumentException("invalid weight");
        }
        return weight;
    }

    static String string(JsonObject json, String name) {
        return json.has(name) ? json.get(name).getAsString() : "";
    }

    static <T> Map<String, T> entries(@Nullable JsonObject object, Function<JsonElement, T> decoder) {
        Map<String, T> entries = new LinkedHashMap<>();
        if (object != null) {
            object.entrySet().forEach(entry -> entries.put(entry.getKey(), decoder.apply(entry.getValue())));
        }
        return entries;
    }

    /** Returns {@code host:port}, with brackets around an IPv6 address. */
    static String address(String host, int port) {
        return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }
}
