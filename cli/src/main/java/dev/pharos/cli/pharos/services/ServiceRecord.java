package dev.pharos.cli.pharos.services;

import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * A service as stored in the registry.
 *
 * @param recordsById the instances, including absent ones that only have an override
 * @param problem why the settings are unreadable; empty if they are readable
 */
public record ServiceRecord(
        String name, ServiceSettings settings, String problem, SortedMap<String, InstanceRecord> recordsById) {
    public Collection<InstanceRecord> records() {
        return recordsById.values();
    }

    /** The registered instances with readable values. */
    public List<ServiceInstance> instances() {
        return records().stream().flatMap(one -> one.instance().stream()).toList();
    }

    public int available() {
        return (int) instances().stream().filter(ServiceInstance::isAvailable).count();
    }

    /** The number of instances in each state, from up to worse ones. */
    public Map<InstanceStatus, Integer> states() {
        Map<InstanceStatus, Integer> states = new EnumMap<>(InstanceStatus.class);
        instances().forEach(instance -> states.merge(instance.status(), 1, Integer::sum));
        return states;
    }
}
