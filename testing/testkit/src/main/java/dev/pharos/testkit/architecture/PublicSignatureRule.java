package dev.pharos.testkit.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.CanBeAnnotated;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What users can see of a library names nothing that is in an {@code internal} package, or marked {@code Internal}. */
final class PublicSignatureRule implements ArchitectureRule {
    @Override
    public String claim() {
        return "public signatures name no internal type";
    }

    @Override
    public List<String> violations(ModuleUnderTest module) {
        List<String> found = new ArrayList<>();
        module.ownClasses().filter(PublicSignatureRule::isApi).forEach(type -> {
            report(type.getName(), Stream.concat(type.getSuperclass().stream(), type.getInterfaces().stream()), found);
            type.getMembers().stream()
                    .filter(member -> isVisible(member) && !isMarked(member))
                    .forEach(member -> report(member.getFullName(), member.getAllInvolvedRawTypes().stream(), found));
        });
        return found;
    }

    private static void report(String place, Stream<? extends JavaType> named, List<String> found) {
        named.flatMap(type -> type.getAllInvolvedRawTypes().stream())
                .filter(type -> type.getPackageName().startsWith("dev.pharos.")
                        && (isInternal(type) || (type.isFullyImported() && !isVisible(type))))
                .forEach(type -> found.add(place + " names " + type.getName()));
    }

    static boolean isApi(JavaClass type) {
        return isVisible(type)
                && !isInternal(type)
                && type.getEnclosingClass().map(PublicSignatureRule::isApi).orElse(true);
    }

    private static boolean isInternal(JavaClass type) {
        return (type.getPackageName() + ".").contains(".internal.") || isMarked(type);
    }

    static boolean isVisible(HasModifiers element) {
        return element.getModifiers().contains(JavaModifier.PUBLIC)
                || element.getModifiers().contains(JavaModifier.PROTECTED);
    }

    static boolean isMarked(CanBeAnnotated element) {
        return element.isAnnotatedWith("dev.pharos.wire.Internal");
    }
}
