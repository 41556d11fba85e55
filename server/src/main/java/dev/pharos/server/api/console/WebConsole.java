package dev.pharos.server.api.console;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.runtime.budget.ChargedCall;
import dev.pharos.server.api.console.page.PageRenderer;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.server.api.gateway.JsonGateway;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerOptions.HttpOptions.ConsoleOptions;
import dev.pharos.server.config.resources.MemberMemoryPlan;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.network.http.ResponseSender;
import dev.pharos.server.observation.log.AuditLog;
import dev.pharos.server.security.Authenticator;
import dev.pharos.server.security.ClientCredentials;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.pharospb.ConsoleGrpc;
import dev.pharos.wire.proto.pharospb.RenderRequest;
import dev.pharos.wire.proto.pharospb.RenderResponse;
import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;

/**
 * The web console of one member: its files, sessions and data under {@code /ui/}, and Prometheus' discovery under
 * {@code /sd/}. The browser makes all changes through the JSON gateway, with its user's permissions. Reads don't pass
 * through it, so {@link PageResponder} authorizes and audits them.
 *
 * <p>Thread-safe. The event loop of a connection owns its request. Rendering blocks, so pages are rendered on
 * {@code console-read}, and for open streams on {@code console-streams}. Targets for Prometheus are listed on
 * {@code console-prometheus}.
 */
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
                context.options().service().http().console().allowsChanges());
        this.responder = new PageResponder(context, pages, streams, sender);
    }

    /**
     * Starts to serve. The monitor of the cluster must have been started.
     *
     * @param services the member's gRPC services, for logins
     * @param gateway for changes; without it, the console is read-only
     * @return the handler for the paths under {@code /ui} and {@code /sd}
     */
    public RequestHandler start(Channel services, Optional<JsonGateway> gateway) {
        ConsoleSessions sessions = new ConsoleSessions(context.sources().member(), context.authenticator(), services);
        ConsoleOptions options = context.options().service().http().console();
        return new ConsoleRouter(options, sessions, responder, gateway.filter(present -> options.allowsChanges()));
    }

    /** Returns the service that has the pages for the command line. It works without {@link #start}. */
    public ServerServiceDefinition grpcService() {
        return new ConsoleService().bindService();
    }

    /** Closes the streams of all browsers, and rejects new streams. */
    public void endStreams() {
        streams.endAll();
    }

    @Override
    public void close() {
        responder.close();
        streams.close();
    }

    /**
     * The gRPC service {@code pharospb.Console}: the data of the console's pages, for the commands of {@code pharos}.
     */
    private final class ConsoleService extends ConsoleGrpc.ConsoleImplBase {

        @Override
        public void render(RenderRequest request, StreamObserver<RenderResponse> observer) {
            ServerCallStreamObserver<RenderResponse> call = (ServerCallStreamObserver<RenderResponse>) observer;
            call.setOnCancelHandler(() -> {});
            Tenant tenant = ChargedCall.currentAccount().tenant();
            whenDone(
                    responder.render(request, ClientCredentials.current(), tenant, call::isCancelled),
                    (json, failure) -> {
                        if (failure == null) {
                            call.onNext(
                                    RenderResponse.newBuilder().setJson(json).build());
                            call.onCompleted();
                        } else {
                            call.onError(
                                    toStatus(PageResponder.explain(failure)).asRuntimeException());
                        }
                    });
        }

        private static Status toStatus(PageException failure) {
            Status status = switch (failure.status()) {
                case 401 -> Status.UNAUTHENTICATED;
                case 500 -> Status.INTERNAL;
                case 503 -> Status.UNAVAILABLE;
                default -> Status.INVALID_ARGUMENT;
            };
            return status.withDescription(failure.getMessage());
        }
    }
}
