package dev.pharos.testkit.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.List;

/** The names of exceptions end in {@code Exception}, as readers and editors expect. */
final class ExceptionNameRule implements ArchitectureRule {
    @Override
    public String claim() {
        return "the names of exceptions end in Exception";
    }

    @Override
    public List<String> violations(ModuleUnderTest module) {
        return module.ownClasses()
                .filter(ExceptionNameRule::isException)
                .filter(type -> !type.getSimpleName().endsWith("Exception"))
                .map(JavaClass::getName)
                .sorted()
                .toList();
    }

    /** Compares the names of the superclasses, because classes outside the module may not be loaded. */
    private static boolean isException(JavaClass type) {
        return type.getAllRawSuperclasses().stream()
                .anyMatch(parent -> parent.getSimpleName().endsWith("Exception"));
    }
}
