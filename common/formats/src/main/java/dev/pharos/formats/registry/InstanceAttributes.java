package dev.pharos.formats.registry;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The attributes by which instances are selected: zone, version, tags and metadata. An empty string means that the
 * attribute is not set. The attributes are immutable.
 *
 * @param origin the data that an agent needs to present the instance as it was registered through the Consul or Eureka
 *     API
 */
public record InstanceAttributes(
        String zone, String version, Set<String> tags, Map<String, String> metadata, String origin) {
    public static final InstanceAttributes EMPTY = new InstanceAttributes("", "", Set.of(), Map.of());

    /** The metadata key for the reason why health checks have reduced or stopped the calls to the instance. */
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

    /** Returns a copy of these attributes in which the given metadata entry is added or replaced. */
    public InstanceAttributes with(String name, String value) {
        Map<String, String> more = new TreeMap<>(metadata);
        more.put(name, value);
        return new InstanceAttributes(zone, version, tags, more, origin);
    }
}
