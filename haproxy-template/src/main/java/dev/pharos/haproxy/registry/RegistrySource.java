package dev.pharos.haproxy.registry;

import dev.pharos.formats.registry.DiscoveryKeys.ParsedKey;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/** Provides snapshots of the registry. Not thread-safe. */
public interface RegistrySource {
    /** Returns whether there is data, possibly from an earlier run. */
    boolean isKnown();

    /** Returns why there is no data yet, if that takes long. May block for some seconds. */
    default Optional<String> unavailableReason() {
        return Optional.empty();
    }

    /** Returns the current state. */
    RegistrySnapshot snapshot();

    /** Returns the keys that snapshots leave out because their values can't be decoded. */
    default Set<ParsedKey> malformedKeys() {
        return Set.of();
    }

    /** Adds the keys with these prefixes to later snapshots, once they are loaded. */
    void follow(Collection<String> prefixes);

    /** Reports that the configuration from this snapshot is active. May be called again with the same snapshot. */
    default void onApplied(RegistrySnapshot snapshot) {}

    /** Returns a source without data, for commands that don't need any. */
    static RegistrySource none() {
        return new RegistrySource() {
            @Override
            public boolean isKnown() {
                return false;
            }

            @Override
            public RegistrySnapshot snapshot() {
                return RegistrySnapshot.EMPTY;
            }

            @Override
            public void follow(Collection<String> prefixes) {}
        };
    }
}
