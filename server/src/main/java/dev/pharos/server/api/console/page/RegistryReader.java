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
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Reads the registered instances, in the layout and the format of the discovery client. */
final class RegistryReader {
    private static final int MAX_JSON_BYTES = 256 * 1024;

    /** About a hundred instances, which take a few milliseconds to read. */
    private static final int MAX_SMALL_SERVICE_BYTES = 64 * 1024;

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

    /** Passes the instances of a service to a visitor until it returns false or the time is up. */
    void forEachInstance(String service, Predicate<Instance> visitor) {
        forEachInstance(service, pair -> !keys.isOutOfTime(), visitor);
    }

    /**
     * Passes the instances of a service to a visitor.
     *
     * @param mayContinue is asked before each pair is decoded, whether or not it is an instance
     * @return false if one of the two functions has ended the scan
     */
    boolean forEachInstance(String service, Predicate<EncodedKeyValue> mayContinue, Predicate<Instance> visitor) {
        boolean[] isComplete = {true};
        keys.scan(rangeOf(service), pair -> {
            isComplete[0] = mayContinue.test(pair)
                    && parse(pair.key(), KeyType.INSTANCE)
                            .map(name -> toInstance(name, pair))
                            .map(visitor::test)
                            .orElse(true);
            return isComplete[0];
        });
        return isComplete[0];
    }

    /**
     * Passes the instances of all services to a visitor, one service after the other, until the time is up. A large
     * service is read after the smaller ones, and gets half of the remaining time, so it cannot hide any of them.
     *
     * @param visitor returns false to skip the rest of the instance's service
     * @return the large services that were not read completely
     */
    Set<String> forEachInstanceOfAll(Predicate<Instance> visitor) {
        Set<String> truncated = new HashSet<>();
        for (String service : visitSmallServices(small -> forEachInstance(small, visitor))) {
            KeyReader share = keys.withHalfOfTime();
            if (!forEachInstance(service, pair -> !share.isOutOfTime(), visitor)) {
                truncated.add(service);
            }
        }
        return truncated;
    }

    /**
     * Passes the names of the small services to a visitor until the time is up.
     *
     * @return the names of the other services, the smallest first
     */
    List<String> visitSmallServices(Consumer<String> visitor) {
        List<String> large = new ArrayList<>();
        KeyRange rest = rangeOf("");
        while (!keys.isOutOfTime()) {
            Optional<Bytes> next = keys.walk(rest, entry -> !keys.exists(entry));
            if (next.isEmpty()) {
                break;
            }
            Optional<String> service = serviceOf(next.get());
            if (service.isPresent() && costOf(service.get()) > MAX_SMALL_SERVICE_BYTES) {
                large.add(service.get());
            } else {
                service.ifPresent(visitor);
            }
            rest = KeyRange.from(
                    service.map(name -> rangeOf(name).rangeEnd())
                            .orElse(next.get().successor()),
                    rest.rangeEnd());
        }
        return sortedBySize(large);
    }

    /** Returns the service in whose prefix a key is, even if the rest of the key is malformed. */
    Optional<String> serviceOf(Bytes key) {
        String path = key.toUtf8().substring(layout.rootPrefix().length());
        // A name that is not valid UTF-8 does not lead back to its keys.
        return Optional.of(path.substring(0, Math.max(0, path.indexOf('/'))))
                .filter(name -> !name.isEmpty() && rangeOf(name).contains(key));
    }

    List<String> sortedBySize(Collection<String> services) {
        return services.stream().sorted(Comparator.comparingLong(this::costOf)).toList();
    }

    private long costOf(String service) {
        return keys.costOf(rangeOf(service));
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
