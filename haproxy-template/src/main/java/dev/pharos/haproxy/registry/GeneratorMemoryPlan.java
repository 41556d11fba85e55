package dev.pharos.haproxy.registry;

import dev.pharos.client.internal.program.ProgramMetrics;
import dev.pharos.discovery.catalog.CatalogBudget;
import dev.pharos.wire.internal.budget.HeapBudget;

/**
 * Divides the heap of {@code haproxy-template}. Every limit that depends on the size of the heap is in this file. Only
 * the registry grows with what others write, so all other parts follow from its limit.
 */
public final class GeneratorMemoryPlan {
    private final long heapBytes = HeapBudget.heapBytes();

    /** The records of all services. One service may take a quarter of them. */
    private final CatalogBudget registry = CatalogBudget.ofTotal(registryBytes());

    /** The rest of the heap is for the garbage collector. */
    private final HeapBudget budget = new HeapBudget(heapBytes / 100 * 85);

    public GeneratorMemoryPlan() {
        budget.reserve("runtime", runtimeBytes());
        budget.measure("registry", registryBytes(), registry::usedBytes);
        // A round has the configuration that is running and the next one, as text and parsed.
        budget.measure("renderings", registryBytes(), registry::usedBytes);
        HeapBudget.require(runtimeBytes() + 2 * registryBytes() <= heapBytes / 100 * 85, "all parts must fit together");
    }

    /** Classes, templates and the client. */
    private long runtimeBytes() {
        return Math.min(16 << 20, heapBytes / 4);
    }

    private long registryBytes() {
        return heapBytes / 4;
    }

    CatalogBudget registry() {
        return registry;
    }

    /** Declares the metrics of the plan. */
    public void addTo(ProgramMetrics metrics) {
        metrics.addMemory(budget);
        metrics.add(
                "truncated_services",
                "Services whose records exceed their share of the memory.",
                registry::truncatedServices);
    }
}
