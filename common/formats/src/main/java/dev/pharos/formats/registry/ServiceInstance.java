package dev.pharos.formats.registry;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An immutable description of an instance of a service.
 *
 * @param id the ID, which is unique among the instances of the service
 * @param host the host name or address at which clients reach the instance
 * @param ports the ports by name, such as {@code http} or {@code grpc}. The first entry is the main port.
 * @param weight the share of the calls relative to other instances, {@value #DEFAULT_WEIGHT} by default
 * @param registeredAt when the instance was registered, according to the clock of its machine
 */
public record ServiceInstance(
        String service,
        String id,
        String host,
        Map<String, Integer> ports,
        InstanceAttributes attributes,
        int weight,
        InstanceStatus status,
        Instant registeredAt) {
    public static final int DEFAULT_WEIGHT = 100;

    static final int MAX_WEIGHT = 1_000_000;

    private static final int MAX_PORT = 65_535;
    private static final Pattern ADDRESS = Pattern.compile("(?:([\\w.-]+)|\\[([\\p{XDigit}:.]+)])(?::(\\d{1,5}))?");

    /**
     * Validates the values.
     *
     * @throws IllegalArgumentException if a name, port or weight is invalid
     */
    public ServiceInstance {
        DiscoveryKeys.requireName("service", service);
        DiscoveryKeys.requireName("instance", id);
        require(!host.isBlank(), "the host of an instance must not be empty");
        require(weight >= 0 && weight <= MAX_WEIGHT, "the weight must be between 0 and " + MAX_WEIGHT + ": " + weight);
        ports.forEach((name, port) -> require(
                port > 0 && port <= MAX_PORT, "the port " + name + " must be between 1 and " + MAX_PORT + ": " + port));
        ports = ports.size() < 2 ? Map.copyOf(ports) : Collections.unmodifiableMap(new LinkedHashMap<>(ports));
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }

    /**
     * Returns the main port.
     *
     * @throws IllegalStateException if the instance has no port
     */
    public int port() {
        return ports.values().stream()
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(service + "/" + id + " has no port"));
    }

    /**
     * Returns the port with the given name.
     *
     * @throws IllegalArgumentException if the instance has no such port
     */
    public int port(String name) {
        Integer port = ports.get(name);
        if (port == null) {
            throw new IllegalArgumentException(
                    service + "/" + id + " has no port named " + name + "; its ports are " + ports.keySet());
        }
        return port;
    }

    /** Returns {@code host:port} with the main port. */
    public String address() {
        return address(port());
    }

    /** Returns {@code host:port} with the port of this name. */
    public String address(String name) {
        return address(port(name));
    }

    private String address(int port) {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }

    /**
     * Returns whether the instance receives new calls. Its status and weight must allow calls, and it must have a port.
     */
    public boolean isAvailable() {
        return weight > 0 && status.isAvailable() && !ports.isEmpty();
    }

    /** Returns the weight multiplied by the weight factor of the status. */
    public double effectiveWeight() {
        return weight * status.weightFactor();
    }

    /** Returns a short reason why the instance receives no calls, or an empty string if the instance is available. */
    public String unavailableReason() {
        if (isAvailable()) {
            return "";
        }
        if (ports.isEmpty()) {
            return "without a port";
        }
        return status.isAvailable() ? "with weight 0" : status.text();
    }

    /**
     * Returns the site from which the instance was imported, or {@link SiteShare#LOCAL} if the instance is in the
     * caller's own site.
     */
    public String site() {
        return attributes.metadata().getOrDefault(InstanceAttributes.SITE, SiteShare.LOCAL);
    }

    /**
     * Returns this instance of the given site as callers in other sites see it. If the instance has a
     * {@link InstanceAttributes#WAN_ADDRESS}, that address replaces the host. If the WAN address includes a port, that
     * port replaces the main port.
     *
     * @throws IllegalArgumentException if the WAN address is malformed
     */
    public ServiceInstance importedFrom(String site) {
        ServiceInstance imported = withAttributes(attributes.with(InstanceAttributes.SITE, site));
        String address = attributes.metadata().get(InstanceAttributes.WAN_ADDRESS);
        if (address == null) {
            return imported;
        }
        Matcher parts = ADDRESS.matcher(address);
        require(parts.matches(), InstanceAttributes.WAN_ADDRESS + " must be HOST, HOST:PORT or [IPV6]:PORT");
        Map<String, Integer> wanPorts = new LinkedHashMap<>(ports);
        if (parts.group(3) != null && !ports.isEmpty()) {
            wanPorts.put(ports.keySet().iterator().next(), Integer.parseInt(parts.group(3)));
        }
        return imported.withAddress(parts.group(1) != null ? parts.group(1) : parts.group(2), wanPorts);
    }

    public ServiceInstance withId(String other) {
        return new ServiceInstance(service, other, host, ports, attributes, weight, status, registeredAt);
    }

    public ServiceInstance withAddress(String otherHost, Map<String, Integer> otherPorts) {
        return new ServiceInstance(service, id, otherHost, otherPorts, attributes, weight, status, registeredAt);
    }

    public ServiceInstance withStatus(InstanceStatus other) {
        return new ServiceInstance(service, id, host, ports, attributes, weight, other, registeredAt);
    }

    public ServiceInstance withWeight(int other) {
        return new ServiceInstance(service, id, host, ports, attributes, other, status, registeredAt);
    }

    public ServiceInstance withAttributes(InstanceAttributes other) {
        return new ServiceInstance(service, id, host, ports, other, weight, status, registeredAt);
    }
}
