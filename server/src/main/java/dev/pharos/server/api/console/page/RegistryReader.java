package dev.pharos.server.api.console.page;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.DiscoveryKeys.ParsedKey;
import dev.pharos.formats.registry.InstanceOverride;
import dev.pharos.formats.registry.InternalRegistryKeys;
import dev.pharos.formats.registry.MalformedValueException;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Reads the registered instances, in the layout and the format of the discovery client. */
final class RegistryReader {
    private static final int MAX_JSON_BYTES = 256 * 1024;

    private final KeyReader keys;
    private final DiscoveryKeys layout;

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
            Optional<ServiceInstance> registered,
            Optional<EncodedKeyValue> overridePair,
            Optional<InstanceOverride> override) {
        Optional<ServiceInstance> effective() {
            return registered.map(
                    own -> override.map(given -> given.applyTo(own)).orElse(own));
        }

        String status() {
            return effective().map(instance -> instance.status().text()).orElse("malformed");
        }

        int weight() {
            return effective().map(ServiceInstance::weight).orElse(0);
        }

        boolean takesCalls() {
            return effective().filter(ServiceInstance::isAvailable).isPresent();
        }
    }

    RegistryReader(PageRequest request) {
        this(request.keys(), prefixOf(request));
    }

    RegistryReader(KeyReader keys, String prefix) {
        this.keys = keys;
        this.layout = requested(() -> new DiscoveryKeys(prefix));
    }

    DiscoveryKeys layout() {
        return layout;
    }

    /** Returns the first part of the registry's keys. */
    static String prefixOf(PageRequest request) {
        return request.text("registry").isEmpty() ? "discovery" : request.text("registry");
    }

    /** Names come from the request, so an invalid one is the caller's fault. */
    private static <T> T requested(Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException invalid) {
            throw new PageException(400, String.valueOf(invalid.getMessage()));
        }
    }

    /** Returns the keys of a service, or of all services if the name is empty. */
    KeyRange rangeOf(String service) {
        return KeyRange.prefix(Bytes.fromUtf8(
                service.isEmpty() ? layout.rootPrefix() : requested(() -> layout.servicePrefix(service))));
    }

    KeyRange rangeOf(String service, KeyType type) {
        return KeyRange.prefix(Bytes.fromUtf8(layout.typePrefix(service, type)));
    }

    /** Returns the key of this type for the same instance. */
    Bytes key(ParsedKey name, KeyType type) {
        return Bytes.fromUtf8(layout.key(name.service(), type, name.id()));
    }

    boolean hasInstances(String service) {
        String fences = InternalRegistryKeys.fencePrefix(layout.typePrefix(service, KeyType.INSTANCE));
        return keys.count(rangeOf(service, KeyType.INSTANCE)).orElse(Long.MAX_VALUE)
                > keys.count(KeyRange.prefix(Bytes.fromUtf8(fences))).orElse(0);
    }

    Bytes settingsKey(String service) {
        return Bytes.fromUtf8(layout.settingsKey(service));
    }

    /**
     * Passes the instances of a service, or of all if the name is empty, to a visitor until it returns false or the
     * time is up.
     */
    void forEachInstance(String service, Predicate<Instance> visitor) {
        keys.scan(
                rangeOf(service),
                pair -> !keys.isOutOfTime()
                        && parse(pair.key(), KeyType.INSTANCE)
                                .map(name -> toInstance(name, pair))
                                .map(visitor::test)
                                .orElse(true));
    }

    /** Like {@link #forEachInstance}, for the overrides of instances that are not registered. */
    void forEachAbsentOverride(String service, BiPredicate<ParsedKey, EncodedKeyValue> visitor) {
        keys.scan(
                rangeOf(service, KeyType.OVERRIDE),
                pair -> !keys.isOutOfTime()
                        && parse(pair.key(), KeyType.OVERRIDE)
                                .filter(name ->
                                        keys.get(key(name, KeyType.INSTANCE)).isEmpty())
                                .map(name -> visitor.test(name, pair))
                                .orElse(true));
    }

    Optional<ParsedKey> parse(Bytes key, KeyType type) {
        return layout.parse(key).filter(name -> name.keyType() == type);
    }

    private Instance toInstance(ParsedKey name, EncodedKeyValue pair) {
        Optional<EncodedKeyValue> override = keys.get(key(name, KeyType.OVERRIDE));
        return new Instance(
                name.service(),
                name.id(),
                pair,
                decodeInstance(name, pair),
                override,
                override.flatMap(RegistryReader::decodeOverride));
    }

    static Optional<InstanceOverride> decodeOverride(EncodedKeyValue pair) {
        return unlessMalformed(() -> DiscoveryJsonCodec.decodeOverride(pair.value()));
    }

    static Optional<ServiceInstance> decodeInstance(ParsedKey name, EncodedKeyValue pair) {
        return unlessMalformed(() -> DiscoveryJsonCodec.decodeInstance(name.service(), name.id(), pair.value()));
    }

    Map<String, String> settingsOf(String service) {
        return keys.get(settingsKey(service))
                .flatMap(pair -> unlessMalformed(
                        () -> DiscoveryJsonCodec.decodeSettings(pair.value()).values()))
                .orElse(Map.of());
    }

    private static <T> Optional<T> unlessMalformed(Supplier<T> decoder) {
        try {
            return Optional.of(decoder.get());
        } catch (MalformedValueException malformed) {
            return Optional.empty();
        }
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

    static String string(JsonObject json, String name) {
        return json.has(name) ? json.get(name).getAsString() : "";
    }

    /** Returns {@code host:port}, with brackets around an IPv6 address. */
    static String address(String host, int port) {
        return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }
}
