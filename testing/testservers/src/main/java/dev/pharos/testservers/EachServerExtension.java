package dev.pharos.testservers;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs a test class once for each {@link ServerKind}. */
final class EachServerExtension implements ClassTemplateInvocationContextProvider {
    @Override
    public boolean supportsClassTemplate(ExtensionContext context) {
        return true;
    }

    @Override
    public Stream<ServerInvocationContext> provideClassTemplateInvocationContexts(ExtensionContext context) {
        return Stream.of(ServerKind.values()).map(ServerInvocationContext::new);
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
