package dev.pharos.haproxy.registry;

import dev.pharos.discovery.catalog.CatalogBudget;
import dev.pharos.runtime.budget.HeapBudget;
import dev.pharos.runtime.process.ToolMetrics;

/** Divides the heap of {@code haproxy-template}. Every limit that depends on the size of the heap is in this file. */
public final class GeneratorMemoryPlan {
    private final long heapBytes = HeapBudget.heapBytes();
    private final long registryBytes = heapBytes / 3;

    /** The records of all services, and the instances that self-preservation keeps. */
    private final CatalogBudget registry = CatalogBudget.ofTotal(registryBytes);

    private final HeapBudget budget = new HeapBudget(heapBytes);

    GeneratorMemoryPlan() {
        // Classes, templates and the client.
        long runtimeBytes = Math.min(16 << 20, heapBytes / 4);
        budget.reserve("runtime", runtimeBytes);
        budget.measure("registry", registryBytes, registry::usedBytes);
        // A round has the running configuration and the next one. Each is much smaller than the records behind it.
        budget.reserve("renderings", heapBytes / 8);
        HeapBudget.require(
                runtimeBytes + registryBytes + heapBytes / 8 <= budget.capacityBytes(),
                "all parts must fit into the heap");
    }

    CatalogBudget registry() {
        return registry;
    }

    /** Declares the metrics of the plan. */
    public void addTo(ToolMetrics metrics) {
        metrics.addMemory(budget);
        metrics.addTruncatedServices(registry::truncatedServices);
    }
}
