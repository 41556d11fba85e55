package dev.pharos.cli.pharos.services;

import dev.pharos.cli.pharos.services.InstanceRecord.ParsedValue;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.lease.LeaseInfo;
import dev.pharos.client.lease.Leases;
import dev.pharos.client.model.KeyValue;
import dev.pharos.formats.internal.ConsumerAck;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.DiscoveryKeys.ParsedKey;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.InternalRegistryKeys;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads services from the registry. Each method sends requests and blocks until the response arrives. */
final class RegistryReader {
    private final Kv kv;
    private final Leases leases;
    private final DiscoveryKeys keys;

    RegistryReader(Client client, Duration timeout, DiscoveryKeys keys) {
        this.kv = client.kv().withTimeout(timeout);
        this.leases = client.leases().withTimeout(timeout);
        this.keys = keys;
    }

    /** All services, by name. */
    SortedMap<String, ServiceRecord> services() {
        return read(keys.rootPrefix());
    }

    /** One service; empty if it has neither instances nor overrides nor settings. */
    Optional<ServiceRecord> service(String name) {
        return Optional.ofNullable(read(keys.servicePrefix(name)).get(name));
    }

    ConsumerSummary consumers(String service) {
        String prefix = keys.consumerAckPrefix(service);
        List<ConsumerAck> all = kv.get(Get.prefix(prefix)).keyValues().stream()
                .filter(pair -> !InternalRegistryKeys.isFenceKey(pair.key()))
                .map(pair -> ConsumerAck.parse(pair.value().toUtf8()))
                .toList();
        return new ConsumerSummary(
                all.stream().mapToLong(ConsumerAck::consumers).sum(),
                all.stream().mapToLong(ConsumerAck::revision).min().orElse(0),
                all.stream().mapToLong(ConsumerAck::preserving).sum());
    }

    /** A lease; empty if it has expired or {@code id} is 0. */
    Optional<LeaseInfo> lease(long id) {
        return id == 0 ? Optional.empty() : leases.find(id);
    }

    private SortedMap<String, ServiceRecord> read(String prefix) {
        Map<ParsedKey, KeyValue> pairs = new HashMap<>();
        try (Stream<KeyValue> all = kv.scan(Get.prefix(prefix))) {
            all.forEach(pair -> keys.parse(pair.key()).ifPresent(key -> pairs.put(key, pair)));
        }
        SortedMap<String, SortedSet<String>> ids = new TreeMap<>();
        for (ParsedKey key : pairs.keySet()) {
            SortedSet<String> records = ids.computeIfAbsent(key.service(), first -> new TreeSet<>());
            if (key.keyType() != KeyType.SETTINGS) {
                records.add(key.id());
            }
        }
        SortedMap<String, ServiceRecord> services = new TreeMap<>();
        ids.forEach((name, records) -> services.put(name, service(name, records, pairs)));
        return services;
    }

    private static ServiceRecord service(String name, SortedSet<String> ids, Map<ParsedKey, KeyValue> pairs) {
        SortedMap<String, InstanceRecord> records = new TreeMap<>();
        for (String id : ids) {
            Optional<KeyValue> registration = Optional.ofNullable(pairs.get(new ParsedKey(name, KeyType.INSTANCE, id)));
            Optional<KeyValue> override = Optional.ofNullable(pairs.get(new ParsedKey(name, KeyType.OVERRIDE, id)));
            records.put(id, InstanceRecord.of(name, id, registration, override));
        }
        Optional<KeyValue> text = Optional.ofNullable(pairs.get(new ParsedKey(name, KeyType.SETTINGS, "")));
        ParsedValue<ServiceSettings> settings =
                ParsedValue.of(text, pair -> DiscoveryJsonCodec.decodeSettings(pair.value()));
        return new ServiceRecord(name, settings.value().orElse(ServiceSettings.EMPTY), settings.problem(), records);
    }

    /**
     * A service as stored in the registry.
     *
     * @param recordsById the instances, including absent ones that only have an override
     * @param problem why the settings are unreadable; empty if they are readable
     */
    record ServiceRecord(
            String name, ServiceSettings settings, String problem, SortedMap<String, InstanceRecord> recordsById) {
        Collection<InstanceRecord> records() {
            return recordsById.values();
        }

        /** The registered instances with readable values. */
        List<ServiceInstance> instances() {
            return records().stream().flatMap(one -> one.instance().stream()).toList();
        }

        int available() {
            return (int)
                    instances().stream().filter(ServiceInstance::isAvailable).count();
        }

        /** The number of instances in each state, from up to worse ones. */
        Map<InstanceStatus, Integer> states() {
            Map<InstanceStatus, Integer> states = new EnumMap<>(InstanceStatus.class);
            instances().forEach(instance -> states.merge(instance.status(), 1, Integer::sum));
            return states;
        }
    }

    /**
     * A summary of the consumers that watch a service and acknowledge changes.
     *
     * @param minRevision the latest revision that all of them have acknowledged
     * @param preservingCount how many of them keep instances that the registry lost, because too many were lost at once
     */
    record ConsumerSummary(long count, long minRevision, long preservingCount) {
        String text() {
            return preservingCount + " of " + count + " consumers preserve instances that the registry has lost";
        }
    }
}
