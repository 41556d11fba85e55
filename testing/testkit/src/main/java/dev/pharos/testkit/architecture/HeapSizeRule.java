package dev.pharos.testkit.architecture;

import com.tngtech.archunit.core.domain.JavaMethodCall;
import java.util.List;
import java.util.Set;

/** Only the memory plan of a process divides the heap, so that the sum of its limits can be seen and checked. */
final class HeapSizeRule implements ArchitectureRule {
    private static final Set<String> QUESTIONS =
            Set.of("Runtime.maxMemory", "PlatformDependent.maxDirectMemory", "HeapBudget.heapBytes");

    @Override
    public String claim() {
        return "only a memory plan asks for the size of the heap";
    }

    @Override
    public List<String> violations(ModuleUnderTest module) {
        return module.ownClasses()
                .filter(type -> !type.getSimpleName().matches("HeapBudget|.*MemoryPlan"))
                .flatMap(type -> type.getMethodCallsFromSelf().stream())
                .filter(call -> QUESTIONS.contains(call.getTargetOwner().getSimpleName() + "." + call.getName()))
                .map(JavaMethodCall::getDescription)
                .sorted()
                .toList();
    }
}
