package dev.pharos.haproxy.render;

import dev.pharos.discovery.model.InstanceStatus;
import dev.pharos.discovery.model.ServiceInstance;
import dev.pharos.discovery.model.ServiceSnapshot;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Converts services and instances to maps of plain values for templates.
 *
 * <p>Instances that would make a configuration invalid are left out: those without the requested port, and those whose
 * host is neither a name nor an IP address.
 */
final class TemplateModel {
    /** The setting with the name of the port to call, for instances with several ports. */
    private static final String TARGET = "target";

    private static final int MAX_WEIGHT = 256;

    /** Host names and IP addresses. Other characters could have a meaning in a configuration. */
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._:%-]+");

    private final String service;
    private final ServiceSnapshot snapshot;
    private final double scale;
    private final Set<Integer> numbers = new HashSet<>();

    private TemplateModel(String service, ServiceSnapshot snapshot) {
        this.service = service;
        this.snapshot = snapshot;
        int heaviest = snapshot.instances().stream()
                .mapToInt(ServiceInstance::weight)
                .max()
                .orElse(0);
        this.scale = heaviest > MAX_WEIGHT ? (double) MAX_WEIGHT / heaviest : 1;
    }

    static Map<String, Object> ofService(String name, ServiceSnapshot snapshot) {
        Map<String, Object> service = new LinkedHashMap<>();
        service.put("name", name);
        service.put("id", SafeNames.of(name));
        service.put("revision", snapshot.revision());
        service.put("settings", snapshot.settings().values());
        service.put("instances", ofInstances(name, snapshot, any -> true));
        return service;
    }

    static List<Map<String, Object>> ofInstances(
            String name, ServiceSnapshot snapshot, Predicate<ServiceInstance> condition) {
        TemplateModel model = new TemplateModel(name, snapshot);
        return snapshot.instances().stream()
                .filter(condition)
                .filter(model::fits)
                .map(model::of)
                .toList();
    }

    private boolean fits(ServiceInstance instance) {
        boolean hasPort = snapshot.settings()
                .get(TARGET)
                .map(instance.ports()::containsKey)
                .orElse(!instance.ports().isEmpty());
        return hasPort && HOST.matcher(instance.host()).matches();
    }

    private Map<String, Object> of(ServiceInstance instance) {
        Map<String, Object> one = new LinkedHashMap<>();
        one.put("service", service);
        one.put("id", instance.id());
        one.put("name", SafeNames.of(instance.id()));
        one.put("number", number(instance.id()));
        one.put("host", instance.host());
        one.put("port", snapshot.settings().get(TARGET).map(instance::port).orElseGet(instance::port));
        one.put("ports", instance.ports());
        one.put(
                "address",
                snapshot.settings().get(TARGET).map(instance::address).orElseGet(instance::address));
        one.put("zone", instance.attributes().zone());
        one.put("version", instance.attributes().version());
        one.put("tags", instance.attributes().tags());
        one.put("meta", instance.attributes().metadata());
        one.put("status", instance.status().text());
        one.put("weight", weight(instance));
        one.put("enabled", instance.status().isAvailable() || instance.status() == InstanceStatus.DRAINING);
        return one;
    }

    /**
     * Returns a positive number for an instance that doesn't depend on other instances, unless their hashes collide.
     */
    private int number(String id) {
        int number = id.hashCode() & Integer.MAX_VALUE;
        while (number == 0 || !numbers.add(number)) {
            number = (number + 1) & Integer.MAX_VALUE;
        }
        return number;
    }

    /** Returns the weight in HAProxy's range from 0 to 256; at least 1 for an available instance. */
    private int weight(ServiceInstance instance) {
        double weight = instance.effectiveWeight() * scale;
        return instance.isAvailable() ? Math.max(1, (int) Math.round(weight)) : 0;
    }
}
