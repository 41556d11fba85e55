package dev.pharos.testservers;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.EngineDescriptor;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;

/**
 * Runs a test class once for each {@link ServerKind} that the build's tag expression selects. JUnit can't tag a single
 * run of a class, so this extension evaluates the expression itself. The run against Pharos has the tags that the test
 * declares. The run against etcd also has the tags {@code long} and {@code etcd}.
 */
final class EachServerExtension implements ClassTemplateInvocationContextProvider {
    @Override
    public boolean supportsClassTemplate(ExtensionContext context) {
        return true;
    }

    @Override
    public boolean mayReturnZeroClassTemplateInvocationContexts(ExtensionContext context) {
        return true;
    }

    @Override
    public Stream<ServerInvocationContext> provideClassTemplateInvocationContexts(ExtensionContext context) {
        String selection = context.getConfigurationParameter("pharos.tests").orElse("any() | none()");
        return Stream.of(ServerKind.values())
                .filter(kind -> isSelected(selection, context.getRequiredTestClass(), kind))
                .map(ServerInvocationContext::new);
    }

    /** Returns whether the expression selects any test of the class for this kind of server. */
    static boolean isSelected(String selection, Class<?> testClass, ServerKind kind) {
        PostDiscoveryFilter filter = TagFilter.includeTags(selection);
        return AnnotationSupport.findAnnotatedMethods(testClass, Testable.class, HierarchyTraversalMode.TOP_DOWN)
                .stream()
                .map(method -> Stream.of(testClass, method)
                        .flatMap(element -> AnnotationSupport.findRepeatableAnnotations(element, Tag.class).stream())
                        .map(Tag::value)
                        .filter(tag -> !tag.equals("every-server")))
                .map(tags -> kind == ServerKind.ETCD ? Stream.concat(tags, Stream.of("long", "etcd")) : tags)
                .anyMatch(tags -> filter.apply(testWith(tags)).included());
    }

    private static TestDescriptor testWith(Stream<String> tags) {
        return new EngineDescriptor(UniqueId.forEngine("selection"), "selection") {
            @Override
            public Set<TestTag> getTags() {
                return tags.map(TestTag::create).collect(Collectors.toSet());
            }
        };
    }

    /** One run, against one kind of server. */
    record ServerInvocationContext(ServerKind kind) implements ClassTemplateInvocationContext {
        @Override
        public String getDisplayName(int number) {
            return kind.name();
        }

        @Override
        public List<Extension> getAdditionalExtensions() {
            return List.of(new SharedServerExtension(kind));
        }
    }
}
