package dev.pharos.testkit.architecture;

import java.util.List;

/** One architecture rule that a module must follow. */
interface ArchitectureRule {
    /** The rule as a sentence, without the full stop. */
    String claim();

    /** One line for each violation; empty if the module follows the rule. */
    List<String> violations(ModuleUnderTest module);
}
