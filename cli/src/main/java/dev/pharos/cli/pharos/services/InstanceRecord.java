package dev.pharos.cli.pharos.services;

import dev.pharos.client.model.KeyValue;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.InstanceOverride;
import dev.pharos.formats.registry.MalformedValueException;
import dev.pharos.formats.registry.ServiceInstance;
import java.util.Optional;
import java.util.function.Function;

/**
 * An instance as stored in the registry.
 *
 * @param reported the instance as it registered itself; empty if it is absent or unreadable
 * @param override the changes by an operator
 * @param lease the lease of the registration; 0 for none
 * @param overrideLease the lease of the override; 0 for none
 * @param revision the revision of the registration; 0 if the instance is absent
 * @param overrideRevision the revision of the override; 0 for none
 * @param problem why a value is unreadable; empty if all are readable
 */
record InstanceRecord(
        String service,
        String id,
        Optional<ServiceInstance> reported,
        Optional<InstanceOverride> override,
        long lease,
        long overrideLease,
        long revision,
        long overrideRevision,
        String problem) {
    /** Parses the two keys of an instance. */
    static InstanceRecord of(
            String service, String id, Optional<KeyValue> registration, Optional<KeyValue> overrideKey) {
        ParsedValue<ServiceInstance> reported =
                ParsedValue.of(registration, pair -> DiscoveryJsonCodec.decodeInstance(service, id, pair.value()));
        ParsedValue<InstanceOverride> override =
                ParsedValue.of(overrideKey, pair -> DiscoveryJsonCodec.decodeOverride(pair.value()));
        return new InstanceRecord(
                service,
                id,
                reported.value(),
                override.value(),
                registration.map(KeyValue::lease).orElse(0L),
                overrideKey.map(KeyValue::lease).orElse(0L),
                registration.map(KeyValue::modRevision).orElse(0L),
                overrideKey.map(KeyValue::modRevision).orElse(0L),
                reported.problem() + override.problem());
    }

    /** The instance as consumers see it, with the override applied. */
    Optional<ServiceInstance> instance() {
        return reported.map(
                instance -> override.map(change -> change.applyTo(instance)).orElse(instance));
    }

    /** Whether there is only an override, for an instance that isn't registered. */
    boolean isAbsent() {
        return revision == 0;
    }

    /** A parsed value, or the reason why it is unreadable. */
    record ParsedValue<T>(Optional<T> value, String problem) {
        static <T> ParsedValue<T> of(Optional<KeyValue> pair, Function<KeyValue, T> parser) {
            try {
                return new ParsedValue<>(pair.map(parser), "");
            } catch (MalformedValueException malformed) {
                return new ParsedValue<>(Optional.empty(), String.valueOf(malformed.getMessage()));
            }
        }
    }
}
