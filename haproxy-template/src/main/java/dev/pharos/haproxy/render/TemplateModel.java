package dev.pharos.haproxy.render;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.Presence;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.haproxy.registry.SettingTypes;
import dev.pharos.haproxy.registry.StandbyInstances;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Converts services and instances to maps of plain values for templates.
 *
 * <p>The input has passed the {@link InputFilter}. Instances without the requested port are left out.
 */
final class TemplateModel {
    /** The setting with the name of the port to call, for instances with several ports. */
    private static final String TARGET = "target";

    private static final int MAX_WEIGHT = 256;

    /** For the sum of a service's weights. With hashes, HAProxy needs almost a kilobyte for each unit. */
    private static final int MAX_TOTAL_WEIGHT = 65_536;

    private final String service;
    private final ServiceSnapshot snapshot;
    private final List<ServiceInstance> instances;
    private final double scale;
    private final Map<String, Integer> numbers = new HashMap<>();

    /** Describes either the instances that get calls or those on standby. Each group has its own scale of weights. */
    private TemplateModel(String service, ServiceSnapshot snapshot, boolean isStandby) {
        this.service = service;
        this.snapshot = snapshot;
        this.instances = snapshot.instances().stream()
                .filter(one -> StandbyInstances.isStandby(one) == isStandby)
                .toList();
        int heaviest =
                instances.stream().mapToInt(ServiceInstance::weight).max().orElse(0);
        int max = Math.min(MAX_WEIGHT, Integer.highestOneBit(MAX_TOTAL_WEIGHT / Math.max(1, snapshot.size())));
        this.scale = heaviest > max ? (double) max / heaviest : 1;
        Set<Integer> taken = new HashSet<>();
        snapshot.instances().forEach(instance -> numbers.put(instance.id(), number(instance.id(), taken)));
    }

    static Map<String, Object> ofService(String name, ServiceSnapshot snapshot) {
        Map<String, Object> service = new LinkedHashMap<>();
        service.put("name", name);
        service.put("id", SafeNames.of(name));
        service.put("revision", snapshot.revision());
        service.put("settings", snapshot.settings().values());
        service.put(
                "spills",
                snapshot.instances().stream()
                        .anyMatch(one -> !one.site().equals(SiteShare.LOCAL) && !StandbyInstances.isStandby(one)));
        service.put(
                "zones",
                snapshot.available().stream()
                        .filter(one -> !StandbyInstances.isStandby(one))
                        .map(one -> one.attributes().zone())
                        .distinct()
                        .sorted()
                        .toList());
        service.put("failsOver", !snapshot.sites().isEmpty());
        service.put(
                "standby",
                snapshot.instances().stream().anyMatch(StandbyInstances::isStandby)
                        ? new TemplateModel(name, snapshot, true).select(any -> true)
                        : List.of());
        List<Map<String, Object>> instances = ofInstances(name, snapshot, any -> true);
        service.put("instances", instances);
        service.put("dominant", dominant(instances));
        return service;
    }

    /** Returns the instance that has more than three quarters of the weight, or an empty map. */
    private static Map<String, Object> dominant(List<Map<String, Object>> instances) {
        ToIntFunction<Map<String, Object>> weight = instance -> (Integer) instance.getOrDefault("weight", 0);
        int total = instances.stream().mapToInt(weight).sum();
        return instances.stream()
                .filter(one -> 4 * weight.applyAsInt(one) > 3 * total)
                .findAny()
                .orElse(Map.of());
    }

    static List<Map<String, Object>> ofInstances(
            String name, ServiceSnapshot snapshot, Predicate<ServiceInstance> condition) {
        return new TemplateModel(name, snapshot, false).select(condition);
    }

    private List<Map<String, Object>> select(Predicate<ServiceInstance> condition) {
        return instances.stream()
                .filter(condition)
                .filter(this::fits)
                .map(this::of)
                .toList();
    }

    private boolean fits(ServiceInstance instance) {
        return snapshot.settings()
                .get(TARGET)
                .map(instance.ports()::containsKey)
                .orElse(!instance.ports().isEmpty());
    }

    private Map<String, Object> of(ServiceInstance instance) {
        Optional<String> target = snapshot.settings().get(TARGET);
        Map<String, Object> one = new LinkedHashMap<>();
        one.put("service", service);
        one.put("id", SettingTypes.isWord(instance.id()) ? instance.id() : SafeNames.of(instance.id()));
        one.put("name", SafeNames.of(instance.id()));
        one.put("number", numbers.getOrDefault(instance.id(), 0));
        one.put("host", instance.host());
        one.put("port", target.map(instance::port).orElseGet(instance::port));
        one.put("ports", instance.ports());
        one.put("address", target.map(instance::address).orElseGet(instance::address));
        one.put("zone", instance.attributes().zone());
        one.put("site", instance.site());
        one.put("version", instance.attributes().version());
        one.put("tags", instance.attributes().tags());
        one.put("meta", instance.attributes().metadata());
        one.put("status", instance.status().text());
        one.put("weight", weight(instance));
        // A suspect has the weight 0, and keeps its sticky sessions.
        one.put(
                "enabled",
                instance.status().isAvailable()
                        || instance.status() == InstanceStatus.DRAINING
                        || Presence.of(instance) == Presence.AVOIDED);
        return one;
    }

    /**
     * Returns a positive number that isn't taken. It doesn't depend on other instances, unless their hashes collide.
     */
    private static int number(String id, Set<Integer> taken) {
        int number = id.hashCode() & Integer.MAX_VALUE;
        while (number == 0 || !taken.add(number)) {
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
