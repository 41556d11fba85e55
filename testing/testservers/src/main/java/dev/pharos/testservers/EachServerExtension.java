package dev.pharos.testservers;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs a test class once for each {@link ServerKind} that the system property {@code pharos.test.servers} selects. */
final class EachServerExtension implements ClassTemplateInvocationContextProvider {
    @Override
    public boolean supportsClassTemplate(ExtensionContext context) {
        return true;
    }

    @Override
    public Stream<ServerInvocationContext> provideClassTemplateInvocationContexts(ExtensionContext context) {
        Stream<ServerKind> kinds = switch (System.getProperty("pharos.test.servers", "all")) {
            case "pharos" -> Stream.of(ServerKind.PHAROS);
            case "remaining" -> hasLongTests(context) ? Stream.of(ServerKind.values()) : Stream.of(ServerKind.ETCD);
            default -> Stream.of(ServerKind.values());
        };
        return kinds.map(ServerInvocationContext::new);
    }

    private static boolean hasLongTests(ExtensionContext context) {
        return context.getTags().contains("long")
                || Stream.of(context.getRequiredTestClass().getDeclaredMethods())
                        .flatMap(method -> Stream.of(method.getAnnotationsByType(Tag.class)))
                        .anyMatch(tag -> tag.value().equals("long"));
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
