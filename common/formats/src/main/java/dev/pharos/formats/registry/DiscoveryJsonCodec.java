package dev.pharos.formats.registry;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.wire.Internal;
import dev.pharos.wire.value.Bytes;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the registry's values as JSON that people can read and write. Unknown fields are ignored, so that
 * newer versions can add fields. Missing fields have their defaults.
 *
 * @hidden
 */
@Internal
public final class DiscoveryJsonCodec {
    private static final int MAX_BYTES = 64 * 1024;

    /** Applies separately to tags, metadata, ports and settings. Even a tiny entry takes about 100 bytes of heap. */
    private static final int MAX_ENTRIES = 256;

    /** The metadata that Pharos adds to an instance: the reason for its health, its presence, and its site. */
    private static final int RESERVED_ENTRIES = 3;

    private static final int RESERVED_BYTES = 2048;

    private static final int STRING_BYTES = 64;

    private DiscoveryJsonCodec() {}

    /**
     * Checks that consumers will accept an instance, even after its health has been added.
     *
     * @throws IllegalArgumentException if it is too large
     */
    public static ServiceInstance requireReadable(ServiceInstance instance) {
        requireAtMost("tags", instance.attributes().tags().size(), MAX_ENTRIES);
        requireAtMost("ports", instance.ports().size(), MAX_ENTRIES);
        requireAtMost("metadata entries", instance.attributes().metadata().size(), MAX_ENTRIES - RESERVED_ENTRIES);
        requireAtMost("bytes", encode(instance).length(), MAX_BYTES - RESERVED_BYTES);
        return instance;
    }

    /**
     * Checks that consumers will accept the settings of a service.
     *
     * @throws IllegalArgumentException if they are too large
     */
    public static ServiceSettings requireReadable(ServiceSettings settings) {
        requireAtMost("settings", settings.values().size(), MAX_ENTRIES);
        requireAtMost("bytes", encode(settings).length(), MAX_BYTES);
        return settings;
    }

    private static void requireAtMost(String what, int count, int limit) {
        if (count > limit) {
            throw new IllegalArgumentException(
                    "a record may have at most " + limit + " " + what + ", but this record has " + count);
        }
    }

    /** Estimates the heap size of a decoded instance. */
    public static long heapBytes(ServiceInstance instance) {
        InstanceAttributes attributes = instance.attributes();
        return Stream.of(
                        List.of(
                                instance.id(),
                                instance.host(),
                                attributes.zone(),
                                attributes.version(),
                                attributes.origin()),
                        instance.ports().keySet(),
                        attributes.tags(),
                        attributes.metadata().keySet(),
                        attributes.metadata().values())
                .flatMap(Collection::stream)
                .mapToLong(text -> STRING_BYTES + 2L * text.length())
                .sum();
    }

    public static Bytes encode(ServiceInstance instance) {
        JsonObject json = new JsonObject();
        json.addProperty("host", instance.host());
        JsonObject ports = new JsonObject();
        instance.ports().forEach(ports::addProperty);
        json.add("ports", ports);
        json.addProperty("status", instance.status().text());
        json.addProperty("weight", instance.weight());
        addAttributes(instance.attributes(), json);
        json.addProperty("since", instance.registeredAt().toString());
        return Bytes.fromUtf8(json.toString());
    }

    private static void addAttributes(InstanceAttributes attributes, JsonObject json) {
        if (!attributes.zone().isEmpty()) {
            json.addProperty("zone", attributes.zone());
        }
        if (!attributes.version().isEmpty()) {
            json.addProperty("version", attributes.version());
        }
        if (!attributes.tags().isEmpty()) {
            JsonArray tags = new JsonArray();
            attributes.tags().forEach(tags::add);
            json.add("tags", tags);
        }
        if (!attributes.metadata().isEmpty()) {
            json.add("metadata", toJson(attributes.metadata()));
        }
        if (!attributes.origin().isEmpty()) {
            json.addProperty("origin", attributes.origin());
        }
    }

    private static JsonObject toJson(Map<String, String> entries) {
        JsonObject object = new JsonObject();
        entries.forEach(object::addProperty);
        return object;
    }

    public static Bytes encode(InstanceOverride override) {
        JsonObject json = new JsonObject();
        override.status().ifPresent(status -> json.addProperty("status", status.text()));
        override.weight().ifPresent(weight -> json.addProperty("weight", weight));
        json.addProperty("reason", override.reason());
        return Bytes.fromUtf8(json.toString());
    }

    public static Bytes encode(ServiceSettings settings) {
        return Bytes.fromUtf8(toJson(settings.values()).toString());
    }

    /** Returns a link as the command line and the console show it. */
    public static JsonObject toJson(SiteLink link, Instant now) {
        JsonObject json = JsonParser.parseString(link.report().encode()).getAsJsonObject();
        json.addProperty("site", link.site());
        json.addProperty("prefix", link.prefix());
        json.addProperty("state", link.state().text());
        json.addProperty("problem", link.problem());
        link.age(now).ifPresent(age -> json.addProperty("maxAgeSeconds", age.toSeconds()));
        return json;
    }

    /** Returns a site's share of calls as the command line and the console show it. */
    public static JsonObject toJson(SiteShare share) {
        JsonObject json = new JsonObject();
        json.addProperty("site", share.site());
        json.addProperty("share", share.share());
        json.addProperty("available", share.available());
        json.addProperty("drained", share.isDrained());
        share.link().ifPresent(link -> json.addProperty("link", link.state().text()));
        return json;
    }

    /**
     * Decodes an instance.
     *
     * @throws MalformedValueException if the value is malformed
     */
    public static ServiceInstance decodeInstance(String service, String id, Bytes value) {
        return decode(
                value,
                json -> new ServiceInstance(
                        service,
                        id,
                        json.get("host").getAsString(),
                        entries(json.getAsJsonObject("ports"), JsonElement::getAsInt),
                        attributes(json),
                        number(json, "weight").orElse(ServiceInstance.DEFAULT_WEIGHT),
                        string(json, "status").map(InstanceStatus::parse).orElse(InstanceStatus.UP),
                        string(json, "since").map(Instant::parse).orElse(Instant.EPOCH)));
    }

    private static InstanceAttributes attributes(JsonObject json) {
        Set<String> tags = new LinkedHashSet<>();
        if (json.has("tags")) {
            requireAtMost("tags", json.getAsJsonArray("tags").size(), MAX_ENTRIES);
            json.getAsJsonArray("tags").forEach(tag -> tags.add(tag.getAsString()));
        }
        return new InstanceAttributes(
                string(json, "zone").orElse(""),
                string(json, "version").orElse(""),
                tags,
                entries(json.getAsJsonObject("metadata"), JsonElement::getAsString),
                string(json, "origin").orElse(""));
    }

    /**
     * Decodes an override.
     *
     * @throws MalformedValueException if the value is malformed
     */
    public static InstanceOverride decodeOverride(Bytes value) {
        return decode(
                value,
                json -> new InstanceOverride(
                        string(json, "status").map(InstanceStatus::parse),
                        number(json, "weight"),
                        string(json, "reason").orElse("")));
    }

    /**
     * Decodes the settings of a service.
     *
     * @throws MalformedValueException if the value is malformed
     */
    public static ServiceSettings decodeSettings(Bytes value) {
        return decode(value, json -> new ServiceSettings(entries(json, JsonElement::getAsString)));
    }

    private static <T> T decode(Bytes value, Function<JsonObject, T> decoder) {
        try {
            if (value.length() > MAX_BYTES) {
                throw new IllegalArgumentException("the value exceeds " + MAX_BYTES + " bytes");
            }
            return decoder.apply(JsonParser.parseString(value.toUtf8()).getAsJsonObject());
        } catch (RuntimeException malformed) {
            throw new MalformedValueException(
                    value.slice(0, Math.min(value.length(), MAX_BYTES)).toUtf8(), malformed);
        }
    }

    private static Optional<String> string(JsonObject json, String name) {
        return Optional.ofNullable(json.get(name)).map(JsonElement::getAsString);
    }

    private static Optional<Integer> number(JsonObject json, String name) {
        return Optional.ofNullable(json.get(name)).map(JsonElement::getAsInt);
    }

    private static <T> Map<String, T> entries(@Nullable JsonObject object, Function<JsonElement, T> decoder) {
        Map<String, T> entries = new LinkedHashMap<>();
        if (object != null) {
            requireAtMost("entries in one object", object.size(), MAX_ENTRIES);
            object.entrySet().forEach(entry -> entries.put(entry.getKey(), decoder.apply(entry.getValue())));
        }
        return entries;
    }
}
