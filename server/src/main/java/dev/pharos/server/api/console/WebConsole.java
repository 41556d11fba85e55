package dev.pharos.server.api.console;

import dev.pharos.server.api.console.page.PageRenderer;
import dev.pharos.server.api.gateway.JsonGateway;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.resources.MemberMemoryPlan;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.observation.log.AuditLog;
import dev.pharos.server.security.Authenticator;
import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import java.util.Optional;

/** The web console of one member, with its threads. Thread-safe. */
public final class WebConsole implements AutoCloseable {
    private final Context context;
    private final PageStreams streams;
    private final PageResponder responder;

    /** What the console needs from its member. */
    public record Context(
            ServerOptions options,
            PageRenderer.Sources sources,
            Authenticator authenticator,
            Optional<AuditLog> auditLog,
            MemberMemoryPlan memory) {}

    /** Creates the console. It has no threads until it is started or used. */
    public WebConsole(Context context) {
        this.context = context;
        PageRenderer pages =
                new PageRenderer(context.sources(), context.memory().consoleRenderings());
        ResponseSender sender = new ResponseSender(context.memory().unreadPages("console"));
        this.streams = new PageStreams(
                context.sources().member(),
                pages,
                sender,
                context.memory().consoleStreams(),
                context.options().service().http().jsonGateway());
        this.responder = new PageResponder(context, pages, streams, sender);
    }

    /**
     * Starts to serve. The monitor of the cluster must have been started.
     *
     * @param services the member's gRPC services, for logins
     * @param gateway for changes; without it, the console only shows
     * @return the handler for the paths under {@code /ui} and {@code /sd}
     */
    public RequestHandler start(Channel services, Optional<JsonGateway> gateway) {
        ConsoleSessions sessions = new ConsoleSessions(context.sources().member(), context.authenticator(), services);
        return new ConsoleRouter(sessions, responder, gateway);
    }

    /** Returns the service that has the pages for the command line. It works without {@link #start}. */
    public ServerServiceDefinition grpcService() {
        return new ConsoleService(responder).bindService();
    }

    /** Ends the streams of all browsers, and refuses new ones. */
    public void endStreams() {
        streams.endAll();
    }

    @Override
    public void close() {
        responder.close();
        streams.close();
    }
}
