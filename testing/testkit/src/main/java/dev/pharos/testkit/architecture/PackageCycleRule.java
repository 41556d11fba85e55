package dev.pharos.testkit.architecture;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import java.util.List;

/** Packages have no dependency cycles. */
final class PackageCycleRule implements ArchitectureRule {
    /** Begins above the root package of every module, so that the root package is a slice, too. */
    private static final String SLICES = "dev.pharos.(**)";

    @Override
    public String claim() {
        return "packages form no cycle";
    }

    @Override
    public List<String> violations(ModuleUnderTest module) {
        return slices().matching(SLICES)
                .should()
                .beFreeOfCycles()
                .allowEmptyShould(true)
                .evaluate(module.classes())
                .getFailureReport()
                .getDetails();
    }
}
