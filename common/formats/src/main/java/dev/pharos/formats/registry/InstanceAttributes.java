package dev.pharos.formats.registry;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Attributes by which instances are selected: zone, version, tags and metadata. An empty string means that the
 * attribute isn't set. Immutable.
 *
 * @param origin what an agent needs to show an instance as it was registered through Consul's or Eureka's API
 */
public record InstanceAttributes(
        String zone, String version, Set<String> tags, Map<String, String> metadata, String origin) {
    public static final InstanceAttributes EMPTY = new InstanceAttributes("", "", Set.of(), Map.of());

    /** The metadata key for the reason why health checks give the instance no calls, or fewer. */
    public static final String HEALTH = "health";

    /** The metadata key for the name of the machine that the instance runs on. */
    public static final String NODE = "node";

    /** The metadata key for the address that callers in other sites use: {@code HOST} or {@code HOST:PORT}. */
    public static final String WAN_ADDRESS = "wan-address";

    /** The metadata key that callers add to the instances of other sites; see {@link ServiceInstance#site}. */
    public static final String SITE = "pharos-site";

    public InstanceAttributes {
        tags = tags.isEmpty() ? Set.of() : Collections.unmodifiableSet(new TreeSet<>(tags));
        metadata = metadata.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(metadata));
    }

    public InstanceAttributes(String zone, String version, Set<String> tags, Map<String, String> metadata) {
        this(zone, version, tags, metadata, "");
    }

    public InstanceAttributes withZone(String other) {
        return new InstanceAttributes(other, version, tags, metadata, origin);
    }

    public InstanceAttributes withVersion(String other) {
        return new InstanceAttributes(zone, other, tags, metadata, origin);
    }

    public InstanceAttributes withTag(String tag) {
        Set<String> more = new TreeSet<>(tags);
        more.add(tag);
        return new InstanceAttributes(zone, version, more, metadata, origin);
    }

    /** Adds or replaces an entry of the metadata. */
    public InstanceAttributes with(String name, String value) {
        Map<String, String> more = new TreeMap<>(metadata);
        more.put(name, value);
        return new InstanceAttributes(zone, version, tags, more, origin);
    }
}
