package dev.pharos.discovery.model;

import dev.pharos.formats.registry.ServiceInstance;
import java.util.Map;
import java.util.function.Predicate;

/** Predicates that select instances, such as {@code InstanceFilters.zone("a").and(InstanceFilters.tag("canary"))}. */
public final class InstanceFilters {
    private InstanceFilters() {}

    public static Predicate<ServiceInstance> zone(String name) {
        return instance -> instance.attributes().zone().equals(name);
    }

    public static Predicate<ServiceInstance> version(String name) {
        return instance -> instance.attributes().version().equals(name);
    }

    public static Predicate<ServiceInstance> tag(String name) {
        return instance -> instance.attributes().tags().contains(name);
    }

    public static Predicate<ServiceInstance> metadata(String name, String value) {
        return instance -> value.equals(instance.attributes().metadata().get(name));
    }

    public static Predicate<ServiceInstance> port(String name) {
        return instance -> instance.ports().containsKey(name);
    }

    /**
     * Returns a filter that matches instances that meet all of the given conditions. The predefined condition names are
     * {@code zone}, {@code version}, {@code tag} and {@code port}. Any other name is treated as a metadata key.
     */
    public static Predicate<ServiceInstance> matching(Map<String, String> conditions) {
        return conditions.entrySet().stream()
                .map(condition -> condition(condition.getKey(), condition.getValue()))
                .reduce(any -> true, Predicate::and);
    }

    private static Predicate<ServiceInstance> condition(String name, String value) {
        return switch (name) {
            case "zone" -> zone(value);
            case "version" -> version(value);
            case "tag" -> tag(value);
            case "port" -> port(value);
            default -> metadata(name, value);
        };
    }
}
