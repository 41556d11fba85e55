package dev.pharos.server.observation.metrics;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.OptionalDouble;
import java.util.function.ToLongFunction;

/**
 * Metrics of the JVM under the names of the Go runtime's metrics, where the meaning is the same. Others are left out.
 */
final class RuntimeMetrics extends MetricRegistry {
    private static final double MILLIS_PER_SECOND = 1e3;

    RuntimeMetrics() {
        gaugeFrom(
                "go_goroutines",
                "Live Java threads.",
                () -> OptionalDouble.of(ManagementFactory.getThreadMXBean().getThreadCount()));
        summaryFrom(
                "go_gc_duration_seconds",
                "Pauses for garbage collection.",
                () -> pauses(GarbageCollectorMXBean::getCollectionTime) / MILLIS_PER_SECOND,
                () -> pauses(GarbageCollectorMXBean::getCollectionCount));
        heap("alloc_bytes", "Used heap in bytes.", MemoryUsage::getUsed);
        heap("heap_alloc_bytes", "Used heap in bytes.", MemoryUsage::getUsed);
        heap("heap_inuse_bytes", "Used heap in bytes.", MemoryUsage::getUsed);
        heap("heap_idle_bytes", "Unused heap in bytes.", use -> use.getCommitted() - use.getUsed());
        heap("heap_sys_bytes", "Heap memory obtained from the system in bytes.", MemoryUsage::getCommitted);
    }

    private void heap(String name, String help, ToLongFunction<MemoryUsage> value) {
        gaugeFrom("go_memstats_" + name, help, () -> {
            MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
            return OptionalDouble.of((double) value.applyAsLong(heap));
        });
    }

    /** Concurrent collectors also report their cycles, which aren't pauses. */
    private static long pauses(ToLongFunction<GarbageCollectorMXBean> property) {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().endsWith("Cycles"))
                .mapToLong(property)
                .filter(known -> known >= 0)
                .sum();
    }
}
