package dev.pharos.formats.registry;

import dev.pharos.wire.Internal;
import dev.pharos.wire.value.Bytes;
import java.util.Optional;
import java.util.function.Function;

/**
 * Gives other Pharos packages access to the internals of this package.
 *
 * @hidden
 */
@Internal
public final class InternalRegistryKeys {
    private InternalRegistryKeys() {}

    public static String fencePrefix(String prefix) {
        return DiscoveryKeys.fencePrefix(prefix);
    }

    public static boolean isFenceKey(Bytes key) {
        return DiscoveryKeys.isFenceKey(key);
    }

    public static String retirementKey(DiscoveryKeys keys, String service) {
        return keys.retirementKey(service);
    }

    public static Optional<String> parseRetirementKey(DiscoveryKeys keys, Bytes key) {
        return keys.parseRetirementKey(key);
    }

    public static Optional<SiteLink> readLink(SiteKeys keys, String prefix, Function<String, Optional<Bytes>> values) {
        return SiteLink.read(keys, prefix, values);
    }
}
