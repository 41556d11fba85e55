package dev.pharos.server.process;

import com.google.common.primitives.Ints;
import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.server.api.console.WebConsole;
import dev.pharos.server.api.gateway.JsonGateway;
import dev.pharos.server.api.gateway.JsonResponseEncoder;
import dev.pharos.server.api.http.HttpAccessPolicy;
import dev.pharos.server.api.http.HttpRouter;
import dev.pharos.server.api.http.HttpRouter.Monitoring;
import dev.pharos.server.config.MemberUrls;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerOptions.HttpOptions;
import dev.pharos.server.config.ServerOptions.ServiceOptions;
import dev.pharos.server.config.resources.ComponentOptions;
import dev.pharos.server.config.resources.ConnectionLimits;
import dev.pharos.server.network.ConnectionLimit;
import dev.pharos.server.network.EventLoops;
import dev.pharos.server.network.GrpcServerConfig;
import dev.pharos.server.network.ListenOptions;
import dev.pharos.server.network.ListenerGroup;
import dev.pharos.server.network.ListenerProtocols;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.HttpConnection;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.network.limits.ReceiveBudget;
import dev.pharos.server.network.tls.TlsContext;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.process.telemetry.OverloadLog;
import dev.pharos.wire.internal.LogPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;

/**
 * The listeners for clients and what each of them serves: gRPC, the JSON gateway, health checks and metrics. They close
 * in two steps: {@link #drain} while the member still works, and {@link #close} after the last response.
 */
public final class ClientEndpoints {
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(500);

    private final ComponentOptions componentOptions;
    private final ServerOptions options;
    private final EventLoops eventLoops;
    private final ConnectionLimits connectionLimits;
    private final TlsContext tls;
    private final ServerLog log;
    private final ReceiveBudget budget;
    private final List<ListenerGroup> listeners = new ArrayList<>();
    private int clientPort;

    public ClientEndpoints(
            ComponentOptions componentOptions,
            EventLoops eventLoops,
            ConnectionLimits connectionLimits,
            TlsContext tls,
            ServerLog log) {
        this.tls = tls;
        this.connectionLimits = connectionLimits;
        this.componentOptions = componentOptions;
        this.options = componentOptions.options();
        this.eventLoops = eventLoops;
        this.log = log;
        this.budget = componentOptions.memory().incompleteRequests(OverloadLog.rejectedConnections(log, "clients"));
    }

    /**
     * The HTTP content for clients: health checks and metrics, the memory limit for JSON responses, the v2 API, the
     * console.
     */
    public record HttpServices(
            Monitoring monitoring,
            JsonResponseEncoder jsonEncoder,
            Predicate<SSLSession> namesUser,
            RequestHandler v2,
            WebConsole console,
            RequestHandler logPosition) {}

    /**
     * Opens all listeners, or none if one fails.
     *
     * @param inProcessServer the same services in process, for the JSON gateway
     */
    public void open(GrpcServerConfig grpc, InProcessGrpcServer inProcessServer, HttpServices services) {
        try {
            openAll(grpc, inProcessServer, services);
        } catch (RuntimeException failure) {
            closeAfter(failure);
            throw failure;
        }
    }

    /**
     * Responds to HTTP requests at the client URLs with the status 503 and a reason, until the listener is closed. It
     * does not serve gRPC, so that load-balancing clients keep avoiding this member. {@code pharos doctor} recognizes
     * the response by its Retry-After header.
     */
    public ListenerGroup openStartupListener(Supplier<String> reason, RequestHandler logPosition) {
        return serveOnly(
                Map.of(LogPosition.PATH, logPosition), options.member().urls().listenClient(), reason);
    }

    /** Like {@link #openStartupListener}, for a wait that ends by itself. Liveness probes succeed at every HTTP URL. */
    public ListenerGroup openLiveStartupListener(String reason, RequestHandler logPosition) {
        MemberUrls urls = options.member().urls();
        RequestHandler alive = exchange ->
                exchange.respondAndIgnoreBody(CompleteHttpResponse.of(200, CompleteHttpResponse.TEXT, "ok\n"));
        return serveOnly(
                Map.of(LogPosition.PATH, logPosition, "/livez", alive),
                Stream.of(urls.listenClient(), urls.listenClientHttp(), urls.listenMetrics())
                        .flatMap(List::stream)
                        .toList(),
                () -> reason);
    }

    private ListenerGroup serveOnly(Map<String, RequestHandler> pages, List<ServerUrl> urls, Supplier<String> reason) {
        RequestHandler unavailable = exchange -> exchange.respondAndIgnoreBody(
                CompleteHttpResponse.error(503, reason.get()).with("Retry-After", "1"));
        RequestHandler router = exchange ->
                pages.getOrDefault(exchange.head().path(), unavailable).handle(exchange);
        return start(
                urls,
                ListenerProtocols.httpOnly(pipeline -> HttpConnection.install(pipeline, router, budget)),
                connectionLimits.monitoring());
    }

    private void closeAfter(RuntimeException failure) {
        try {
            close();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            failure.addSuppressed(interrupted);
        }
    }

    private void openAll(GrpcServerConfig grpc, InProcessGrpcServer inProcessServer, HttpServices services) {
        if (options.service().sockets().reusePort() && !eventLoops.canSharePorts()) {
            log.warn("--socket-reuse-port has no effect: this platform does not support shared ports")
                    .write();
        }
        Monitoring monitoring = services.monitoring();
        HttpOptions http = options.service().http();
        HttpAccessPolicy access = new HttpAccessPolicy(
                Set.copyOf(http.hostWhitelist()),
                options.ownHosts(),
                Set.copyOf(http.corsOrigins()),
                services.namesUser());
        Optional<JsonGateway> gateway = http.jsonGateway()
                ? Optional.of(new JsonGateway(
                        inProcessServer.channel(),
                        componentOptions.maxMessageBytes(),
                        options.service().limits().maxTxnOps(),
                        services.jsonEncoder()))
                : Optional.empty();
        HttpRouter withoutV2 =
                HttpRouter.forClients(monitoring, gateway, access).withPage(LogPosition.PATH, services.logPosition());
        HttpRouter apis = http.v2Api() ? withoutV2.withV2(services.v2()) : withoutV2;
        HttpRouter router = apis.withConsole(services.console().start(inProcessServer.channel(), gateway));
        List<ServerUrl> clients = options.member().urls().listenClient();
        List<ServerUrl> httpOnly = options.member().urls().listenClientHttp();
        List<ServerUrl> metrics = options.member().urls().listenMetrics();
        if (!metrics.isEmpty()) {
            RequestHandler pages = HttpRouter.forMonitoring(monitoring, options.ownHosts());
            ReceiveBudget requests = componentOptions.memory().monitoringRequests();
            open(
                    metrics,
                    ListenerProtocols.httpOnly(pipeline -> HttpConnection.install(pipeline, pages, requests)),
                    connectionLimits.monitoring());
            metrics.forEach(url ->
                    log.info("serving metrics").with("address", url.toString()).write());
        }
        if (!httpOnly.isEmpty()) {
            open(httpOnly, ListenerProtocols.httpOnly(router.pipeline(budget)), connectionLimits.clients());
            logReady(httpOnly, "http");
        }
        boolean isShared = httpOnly.isEmpty();
        ListenerProtocols protocols =
                isShared ? ListenerProtocols.both(grpc, router.pipeline(budget)) : ListenerProtocols.grpcOnly(grpc);
        clientPort = open(clients, protocols, connectionLimits.clients());
        logReady(clients, isShared ? "grpc+http" : "grpc");
    }

    private int open(List<ServerUrl> urls, ListenerProtocols protocols, ConnectionLimit limit) {
        ListenerGroup listener = start(urls, protocols, limit);
        listeners.add(listener);
        return listener.port();
    }

    private ListenerGroup start(List<ServerUrl> urls, ListenerProtocols protocols, ConnectionLimit limit) {
        ListenUrls listenUrls = new ListenUrls(urls);
        ServiceOptions service = options.service();
        ListenOptions listen = ListenOptions.of(listenUrls.addresses(), componentOptions.maxMessageBytes())
                .withGrpc(Ints.saturatedCast(service.limits().maxConcurrentStreams()), budget, service.keepAlive())
                .withSockets(service.sockets());
        return ListenerGroup.start(listen, listenUrls.secure(protocols, tls, budget), eventLoops, limit);
    }

    private void logReady(List<ServerUrl> urls, String traffic) {
        for (ServerUrl url : urls) {
            log.info("ready to serve client requests").write();
            log.info(
                            url.isSecure()
                                    ? "serving client traffic securely"
                                    : "serving client traffic insecurely; this is strongly discouraged!")
                    .with("traffic", traffic)
                    .with("address", url.address())
                    .write();
            if (traffic.contains("http") && options.service().http().console().isEnabled() && !url.isUnix()) {
                log.info("serving the web console").with("url", url + "/ui/").write();
            }
        }
    }

    public int clientPort() {
        return clientPort;
    }

    /**
     * Stops accepting connections and waits briefly for open calls to finish.
     *
     * @param endStreams ends the calls that would not end by themselves
     */
    public void drain(Runnable endStreams) throws InterruptedException {
        listeners.forEach(ListenerGroup::shutdown);
        endStreams.run();
        awaitEmpty(DRAIN_TIMEOUT);
    }

    private void awaitEmpty(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (ListenerGroup listener : listeners) {
            listener.awaitTermination(Duration.ofNanos(Math.max(0, deadline - System.nanoTime())));
        }
    }

    /** Closes the remaining connections. No response may be sent afterwards, because the event loops close next. */
    public void close() throws InterruptedException {
        listeners.forEach(ListenerGroup::shutdown);
        awaitEmpty(CLOSE_TIMEOUT);
        for (ListenerGroup listener : listeners) {
            listener.shutdownNow();
        }
    }
}
