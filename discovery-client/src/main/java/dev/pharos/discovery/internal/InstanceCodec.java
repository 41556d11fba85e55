package dev.pharos.discovery.internal;

import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.ParsedKey;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.value.Bytes;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Reads the keys and values with which instances are registered, in the format of this module or another one.
 * Thread-safe.
 */
public interface InstanceCodec {
    /** Parses a key; empty if it doesn't belong to a service. */
    Optional<ParsedKey> parseKey(Bytes key);

    /**
     * Decodes the value of an instance's key.
     *
     * @throws IllegalArgumentException if the value is malformed; the instance is then ignored
     */
    ServiceInstance decode(ParsedKey parsedKey, Bytes value);

    /** Returns the codec for the format of this module. */
    static InstanceCodec of(DiscoveryKeys keys) {
        return of(keys, UnaryOperator.identity());
    }

    /** Returns the codec for the format of this module, which changes each instance that it reads. */
    static InstanceCodec of(DiscoveryKeys keys, UnaryOperator<ServiceInstance> change) {
        return new InstanceCodec() {
            @Override
            public Optional<ParsedKey> parseKey(Bytes key) {
                return keys.parse(key);
            }

            @Override
            public ServiceInstance decode(ParsedKey parsedKey, Bytes value) {
                return change.apply(DiscoveryJsonCodec.decodeInstance(parsedKey.service(), parsedKey.id(), value));
            }
        };
    }
}
