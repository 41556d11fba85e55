package dev.pharos.testservers;

import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.testkit.proxy.ServerProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.BeforeClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** A JUnit extension that starts a server before the tests of a class, passes it to them and stops it afterwards. */
final class SharedServerExtension
        implements BeforeClassTemplateInvocationCallback, AfterClassTemplateInvocationCallback, ParameterResolver {
    private final ServerKind kind;
    private @Nullable Path directory;
    private @Nullable TestServer server;
    private @Nullable ServerProxy proxy;

    SharedServerExtension(ServerKind kind) {
        this.kind = kind;
    }

    @Override
    public void beforeClassTemplateInvocation(ExtensionContext context) throws IOException, InterruptedException {
        Path data = Files.createTempDirectory("pharos-test");
        directory = data;
        TestServer started = kind.start(data);
        proxy = ServerProxy.inFrontOf(started.endpoint());
        server = started.behind(proxy);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestServer.class;
    }

    @Override
    public @Nullable Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return server;
    }

    @Override
    public void afterClassTemplateInvocation(ExtensionContext context) {
        if (proxy != null) {
            proxy.close();
        }
        if (server != null) {
            server.stop();
        }
        if (directory != null) {
            DurableDirectories.remove(directory);
        }
    }
}
