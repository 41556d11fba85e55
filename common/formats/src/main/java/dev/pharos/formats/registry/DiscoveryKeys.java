package dev.pharos.formats.registry;

import dev.pharos.wire.value.Bytes;
import java.util.Optional;

/**
 * The layout of the registry's keys, which any etcd client can read.
 *
 * <pre>
 *   PREFIX/SERVICE/instances/ID      the record of an instance; attached to its lease
 *   PREFIX/SERVICE/overrides/ID      an operator's override; permanent, or attached to a lease of its own
 *   PREFIX/SERVICE/settings          settings of the whole service
 *   PREFIX.consumers/SERVICE/APP/ID  the acknowledgement of a consumer, or of a member for its consumers; leased
 * </pre>
 *
 * <p>Acknowledgements have a separate prefix because consumers write them whenever instances drain. With a shared
 * prefix, every consumer would receive the acknowledgements of all other consumers.
 *
 * @param root the common prefix of all keys, without a trailing slash
 */
public record DiscoveryKeys(String root) {
    private static final DiscoveryKeys DEFAULT = new DiscoveryKeys("discovery");

    private static final String FENCES = ".fence/";
    private static final String SETTINGS = "settings";
    private static final String RETIRED = "retired";

    /** Returns the default layout, whose prefix is {@code discovery}. */
    public static DiscoveryKeys defaults() {
        return DEFAULT;
    }

    /** What a key contains. */
    public enum KeyType {
        INSTANCE("instances"),
        OVERRIDE("overrides"),
        SETTINGS(DiscoveryKeys.SETTINGS);

        private final String segment;

        KeyType(String segment) {
            this.segment = segment;
        }
    }

    /**
     * A parsed key.
     *
     * @param id the ID of the instance, or an empty string for a settings key
     */
    public record ParsedKey(String service, KeyType keyType, String id) {}

    public DiscoveryKeys {
        if (root.isEmpty() || root.endsWith("/")) {
            throw new IllegalArgumentException(
                    "the registry prefix must not be empty or end with a slash: \"" + root + "\"");
        }
    }

    /** Returns the prefix of all keys. */
    public String rootPrefix() {
        return root + "/";
    }

    /** Returns the prefix of all keys of a service. */
    public String servicePrefix(String name) {
        requireName("service", name);
        return rootPrefix() + name + "/";
    }

    /** Returns the prefix of a service's keys of one type. */
    public String typePrefix(String service, KeyType keyType) {
        return servicePrefix(service) + keyType.segment + "/";
    }

    /** Returns the key of an instance or its override. */
    public String key(String service, KeyType keyType, String id) {
        requireName("instance", id);
        return typePrefix(service, keyType) + id;
    }

    /** Returns the prefix of the fence keys for a prefix of instances or of acknowledgements. */
    static String fencePrefix(String prefix) {
        return prefix + FENCES;
    }

    /** Returns whether a key among instances or acknowledgements is a fence key. Their IDs have no slash. */
    static boolean isFenceKey(Bytes key) {
        return key.toUtf8().contains("/" + FENCES);
    }

    /** Returns the key of a service's settings. */
    public String settingsKey(String service) {
        return servicePrefix(service) + SETTINGS;
    }

    /** Returns the key whose write tells the members that a service is not expected to return. */
    String retirementKey(String service) {
        return servicePrefix(service) + RETIRED;
    }

    /** Returns the service of a {@link #retirementKey}; empty for any other key. */
    Optional<String> parseRetirementKey(Bytes key) {
        String text = key.toUtf8();
        int slash = text.indexOf('/', rootPrefix().length());
        return text.startsWith(rootPrefix())
                        && slash > rootPrefix().length()
                        && text.substring(slash + 1).equals(RETIRED)
                ? Optional.of(text.substring(rootPrefix().length(), slash))
                : Optional.empty();
    }

    /** Returns the prefix of the acknowledgements of a service's consumers. */
    public String consumerAckPrefix(String service) {
        requireName("service", service);
        return root + ".consumers/" + service + "/";
    }

    /** Parses a key. The result is empty if the key is not an instance, override or settings key of this layout. */
    public Optional<ParsedKey> parse(Bytes key) {
        String text = key.toUtf8();
        if (!text.startsWith(rootPrefix())) {
            return Optional.empty();
        }
        String[] parts = text.substring(rootPrefix().length()).split("/", -1);
        if (parts[0].isEmpty() || parts[parts.length - 1].isEmpty()) {
            return Optional.empty();
        }
        for (KeyType keyType : KeyType.values()) {
            if (parts.length == (keyType == KeyType.SETTINGS ? 2 : 3) && parts[1].equals(keyType.segment)) {
                return Optional.of(new ParsedKey(parts[0], keyType, keyType == KeyType.SETTINGS ? "" : parts[2]));
            }
        }
        return Optional.empty();
    }

    /** @throws IllegalArgumentException if the name is empty or has a slash */
    static void requireName(String what, String name) {
        if (name.isEmpty() || name.indexOf('/') >= 0) {
            throw new IllegalArgumentException(
                    "the " + what + " name must not be empty or contain a slash: \"" + name + "\"");
        }
    }
}
