package dev.pharos.samples.demo;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Logs the instances that appear, drain and disappear. Called by one thread at a time. */
final class InstanceChangeLogger implements BiConsumer<ServiceSnapshot, ServiceSnapshot> {
    private final EventLog log;
    /** When instances started to drain, on the monotonic clock. */
    private final Map<String, Long> draining = new HashMap<>();

    InstanceChangeLogger(EventLog log) {
        this.log = log;
    }

    @Override
    public void accept(ServiceSnapshot before, ServiceSnapshot after) {
        for (ServiceInstance instance : after.instances()) {
            if (before.find(instance.id()).isEmpty()) {
                log.add(instance.id() + " registered");
            }
            if (instance.status() == InstanceStatus.DRAINING) {
                draining.putIfAbsent(instance.id(), System.nanoTime());
            }
        }
        for (ServiceInstance instance : before.instances()) {
            if (after.find(instance.id()).isEmpty()) {
                log.add(instance.id() + reason(draining.remove(instance.id())));
            }
        }
    }

    private static String reason(@Nullable Long since) {
        return since == null
                ? " disappeared: its lease expired"
                : " deregistered, drained in " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since) + " ms";
    }
}
