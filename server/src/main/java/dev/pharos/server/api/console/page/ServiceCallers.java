package dev.pharos.server.api.console.page;

import dev.pharos.formats.internal.ConsumerAck;
import dev.pharos.formats.registry.InstanceOverride;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.InternalRegistryKeys;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the applications that follow a service, from their acknowledgements, and those that delay its drains. */
final class ServiceCallers {
    private static final int MAX_APPLICATIONS = 500;
    private static final int MAX_PROCESSES = 50;
    private static final int MAX_DRAINS = 200;
    private static final int MAX_NAME_CHARS = 128;

    private final PageRequest request;
    private final RegistryReader registry;
    private final String service;
    private final Map<String, Caller> callers = new TreeMap<>();
    private boolean isIncomplete;

    /** The consumers of one application. */
    private static final class Caller {
        final NavigableSet<ConsumerAck.Consumer> slowest = new TreeSet<>(ConsumerAck.Consumer.SLOWEST_FIRST);
        long consumers;
        long preserving;
        long revision = Long.MAX_VALUE;

        void add(ConsumerAck ack) {
            consumers += ack.consumers();
            preserving += ack.preserving();
            revision = Math.min(revision, ack.revision());
            slowest.addAll(ack.slowest());
            while (slowest.size() > MAX_PROCESSES) {
                slowest.pollLast();
            }
        }
    }

    ServiceCallers(PageRequest request, RegistryReader registry, String service) {
        this.request = request;
        this.registry = registry;
        this.service = service;
    }

    void addTo(JsonBuilder page) {
        String prefix = registry.layout().consumerAckPrefix(service);
        KeyRange acks = KeyRange.prefix(Bytes.fromUtf8(prefix));
        request.keys().scan(acks, pair -> {
            if (!InternalRegistryKeys.isFenceKey(pair.key())) {
                add(pair.key().toUtf8().substring(prefix.length()), pair.value());
            }
            return !request.keys().isOutOfTime();
        });
        Map<String, Long> drains = findDrains();
        long newestDrain = drains.values().stream().reduce(0L, Math::max);
        List<JsonBuilder> described = new ArrayList<>();
        callers.forEach(
                (name, caller) -> described.add(describe(caller, newestDrain).with("application", name)));
        List<JsonBuilder> draining = new ArrayList<>();
        drains.forEach((id, revision) -> draining.add(new JsonBuilder()
                .with("id", request.counted(id))
                .with("since", request.timeOf(revision))
                .with("isAcknowledged", callers.values().stream().allMatch(caller -> caller.revision >= revision))));
        page.with("callers", described)
                .with("drains", draining)
                .with("hasAllCallers", request.viewer().may(Access.READ, acks) && !isIncomplete);
    }

    /** @param name {@code APPLICATION/ID}; another client may have omitted the application */
    private void add(String name, Bytes value) {
        String application = name.substring(0, Math.min(MAX_NAME_CHARS, Math.max(0, name.indexOf('/'))));
        if (callers.size() == MAX_APPLICATIONS && !callers.containsKey(application)) {
            isIncomplete = true;
        } else {
            callers.computeIfAbsent(application, first -> new Caller()).add(ConsumerAck.parse(value.toUtf8()));
        }
    }

    /** Returns the revision that consumers must acknowledge, for each instance that is draining. */
    private Map<String, Long> findDrains() {
        Map<String, Long> drains = new TreeMap<>();
        registry.forEachInstance(service, instance -> {
            if (instance.status().equals(InstanceStatus.DRAINING.text())) {
                long override = instance.overridePair()
                        .map(EncodedKeyValue::modRevision)
                        .orElse(0L);
                drains.put(instance.id(), Math.max(instance.pair().modRevision(), override));
            }
            return drains.size() < MAX_DRAINS;
        });
        // Consumers may still preserve an instance that the registry has lost.
        registry.forEachAbsentOverride(service, (name, pair) -> {
            RegistryReader.decodeOverride(pair)
                    .flatMap(InstanceOverride::status)
                    .filter(InstanceStatus.DRAINING::equals)
                    .ifPresent(draining -> drains.put(name.id(), pair.modRevision()));
            return drains.size() < MAX_DRAINS;
        });
        return drains;
    }

    private JsonBuilder describe(Caller caller, long newestDrain) {
        List<JsonBuilder> processes = caller.slowest.stream()
                .takeWhile(process -> !request.isFull())
                .map(process -> new JsonBuilder()
                        .with("name", request.counted(process.name()))
                        .with("delaysDrain", process.revision() < newestDrain))
                .toList();
        return new JsonBuilder()
                .with("consumers", caller.consumers)
                .with("preserving", caller.preserving)
                .with("delaysDrain", caller.revision < newestDrain)
                .with("processes", processes);
    }
}
