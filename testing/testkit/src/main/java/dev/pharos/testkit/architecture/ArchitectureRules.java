package dev.pharos.testkit.architecture;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The architecture rules of one module, checked together in its architecture test: no package cycles, no dependencies
 * except those of the {@link PackageMap}, no meaningless or duplicate class names, a package-info in every
 * package, no use of the heap's size outside a memory plan, no code for particular operating systems, and
 * optionally pure packages.
 * Immutable: each method returns new rules.
 *
 * <pre>{@code
 * ArchitectureRules.of(PackageMap.of("dev.pharos.example").allow("model").allow("core", "model"))
 *         .pure("model", "core")
 *         .check();
 * }</pre>
 */
public final class ArchitectureRules {
    private final PackageMap map;
    private final Set<String> pure;
    private final Set<String> trusted;
    private final List<ArchitectureRule> rules;

    private ArchitectureRules(PackageMap map, Set<String> pure, Set<String> trusted, List<ArchitectureRule> rules) {
        this.map = map;
        this.pure = Set.copyOf(pure);
        this.trusted = Set.copyOf(trusted);
        this.rules = List.copyOf(rules);
    }

    /** The rules that hold for every module. */
    public static ArchitectureRules of(PackageMap map) {
        return new ArchitectureRules(
                map,
                Set.of(),
                Set.of(),
                List.of(
                        new PackageCycleRule(),
                        new PackageUseRule(),
                        new NamingRule(),
                        new UniqueNameRule(),
                        new ExceptionNameRule(),
                        new HeapSizeRule(),
                        new PortabilityRule(),
                        new PackageInfoRule()));
    }

    /**
     * Adds packages that must be pure: no threads, clocks, files, sockets or hidden randomness. They may use only each
     * other and trusted packages.
     */
    public ArchitectureRules pure(String... packages) {
        return new ArchitectureRules(map, union(pure, packages), trusted, rules);
    }

    /** Adds packages that pure packages may use although they are not pure, for instance to name a thread. */
    public ArchitectureRules trusted(String... packages) {
        return new ArchitectureRules(map, pure, union(trusted, packages), rules);
    }

    /** Adds the rule for a library of applications: its public signatures name no internal type. */
    public ArchitectureRules publicApi() {
        return with(new PublicSignatureRule());
    }

    private ArchitectureRules with(ArchitectureRule rule) {
        List<ArchitectureRule> more = new ArrayList<>(rules);
        more.add(rule);
        return new ArchitectureRules(map, pure, trusted, more);
    }

    /**
     * Checks the module that the calling test belongs to.
     *
     * @throws AssertionError if a rule is broken; the message lists all violations
     */
    public void check() {
        check(ModuleUnderTest.around(map));
    }

    void check(ModuleUnderTest module) {
        if (module.ownClasses().findAny().isEmpty()) {
            throw new AssertionError("no class found under " + map.root());
        }
        List<ArchitectureRule> all = new ArrayList<>(rules);
        all.add(new PurePackageRule(pure, trusted));

        StringBuilder report = new StringBuilder();
        for (ArchitectureRule rule : all) {
            List<String> violations = rule.violations(module);
            if (!violations.isEmpty()) {
                report.append("\n\nBroken rule: ").append(rule.claim()).append('.');
                violations.forEach(violation -> report.append("\n  ").append(violation));
            }
        }
        if (!report.isEmpty()) {
            throw new AssertionError("The house rules of " + map.root() + " are broken." + report);
        }
    }

    private static Set<String> union(Set<String> names, String... more) {
        Set<String> all = new TreeSet<>(names);
        all.addAll(List.of(more));
        return all;
    }
}
