package dev.pharos.agent.sites;

import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;

/**
 * What a link copies, and its limits.
 *
 * @param registry the keys of the registry, in both sites
 * @param prefix of the source's keys: that of the registry, or one of configuration
 * @param maxStale how long copied services get calls without a confirmation
 * @param maxBytes the largest copy
 * @param agent names this agent in reports
 */
public record LinkOptions(
        SiteKeys site, DiscoveryKeys registry, String prefix, Duration maxStale, long maxBytes, String agent) {
    private static final List<String> COORDINATION =
            List.of("locks/", "elections/", "queues/", ApplicationKeys.APPS, ApplicationKeys.SHARED);

    /**
     * Validates the prefix.
     *
     * @throws IllegalArgumentException if it has keys that are never copied
     */
    public LinkOptions {
        if (!prefix.equals(registry.rootPrefix())) {
            reject(
                    prefix,
                    List.of(SiteKeys.COPIES, SiteKeys.LINKS, "."),
                    "copies are never exported again; import the keys from their home site");
            reject(
                    prefix,
                    List.of(registry.rootPrefix(), registry.root() + "."),
                    "services are imported if they have the setting export=true");
            if (!prefix.matches("(apps|shared)/[^/]+/data/.*")) {
                reject(
                        prefix,
                        COORDINATION,
                        "a copy of a lock, an election or a queue cannot provide mutual exclusion");
            }
        }
    }

    private static void reject(String prefix, List<String> reserved, String reason) {
        for (String other : reserved) {
            if (prefix.startsWith(other) || other.startsWith(prefix)) {
                throw new IllegalArgumentException(
                        "cannot import the prefix \"" + prefix + "\", which overlaps " + other + ": " + reason);
            }
        }
    }

    boolean isRegistry() {
        return prefix.equals(registry.rootPrefix());
    }

    boolean isInstance(Bytes key) {
        return registry.parse(key)
                .filter(parsed -> parsed.keyType() == DiscoveryKeys.KeyType.INSTANCE)
                .isPresent();
    }

    /** Returns the prefix of the keys of a key's service; for other keys, that of the link. */
    String groupOf(Bytes key) {
        return registry.parse(key)
                .map(parsed -> registry.servicePrefix(parsed.service()))
                .orElse(prefix);
    }

    /** One service may take a quarter of the copy, so that it can't stop the link for the others. */
    long maxGroupBytes() {
        return maxBytes / 4;
    }

    @Override
    public String toString() {
        return "the link for " + prefix + " from " + site.site();
    }
}
