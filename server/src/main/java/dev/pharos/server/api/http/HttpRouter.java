package dev.pharos.server.api.http;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.server.api.gateway.JsonGateway;
import dev.pharos.server.network.ListenerProtocols.HttpPipeline;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpConnection;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.network.http.RequestHead;
import dev.pharos.server.network.http.ResponseSender;
import dev.pharos.server.network.http.json.ProtobufJsonWriter;
import dev.pharos.server.network.limits.ReceiveBudget;
import dev.pharos.server.observation.health.HealthListener;
import dev.pharos.server.observation.health.HealthPage;
import dev.pharos.server.observation.health.MemberHealthSource;
import dev.pharos.server.observation.health.ProbeHandlers;
import dev.pharos.server.observation.health.VersionPage;
import dev.pharos.wire.internal.Tenant;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Routes HTTP/1.1 requests to the pages for monitoring, the JSON gateway, the v2 API and the console. Each kind of
 * listener has its own router. Immutable; requests run on the event loops of their connections, and slow pages are
 * written on the executor that the server provides.
 */
public final class HttpRouter implements RequestHandler {
    private static final System.Logger LOG = System.getLogger(HttpRouter.class.getName());
    private static final String METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";
    private static final String VARS_TYPE = "application/json; charset=utf-8";
    private static final String COMMON_NAME_IGNORED =
            "CommonName of client sending a request against gateway will be ignored and not used as expected";
    private static final String PROMETHEUS = "/sd/prometheus";
    private static final String V2 = "/v2/";
    private static final String GATEWAY = "/v3/";
    private static final String BETA_GATEWAY = "/v3beta/";
    private static final String KEEP_ALIVE = "lease/keepalive";

    private final Map<String, RequestHandler> pages;
    private final Optional<JsonGateway> gateway;
    private final Optional<RequestHandler> v2;
    private final Optional<RequestHandler> console;
    private final HttpAccessPolicy access;

    private HttpRouter(
            Map<String, RequestHandler> pages,
            Optional<JsonGateway> gateway,
            Optional<RequestHandler> v2,
            Optional<RequestHandler> console,
            HttpAccessPolicy access) {
        this.console = console;
        this.v2 = v2;
        this.pages = Map.copyOf(pages);
        this.gateway = gateway;
        this.access = access;
    }

    /**
     * The sources of the monitoring pages.
     *
     * @param executor writes slow pages; rejects them when it is overloaded
     * @param sender limits the memory of slow pages that clients have not read yet
     */
    public record Monitoring(
            MemberHealthSource member,
            HealthListener listener,
            PageContent metrics,
            FairExecutor executor,
            ResponseSender sender) {}

    /** Creates the router for client URLs. Without a gateway, its paths return 404. */
    public static HttpRouter forClients(Monitoring monitoring, Optional<JsonGateway> gateway, HttpAccessPolicy access) {
        Map<String, RequestHandler> pages = monitoringPages(monitoring);
        pages.put("/version", new VersionPage(monitoring.member()));
        pages.put("/debug/vars", slowPage(VARS_TYPE, HttpRouter::writeDebugVars, monitoring));
        return new HttpRouter(pages, gateway, Optional.empty(), Optional.empty(), access);
    }

    /** Creates the router for metrics URLs, which serve only the monitoring pages. */
    public static RequestHandler forMonitoring(Monitoring monitoring, Set<String> ownHosts) {
        Map<String, RequestHandler> pages = monitoringPages(monitoring);
        return HttpAccessPolicy.forNonBrowserClients(
                ownHosts, exchange -> handle(exchange, pages.get(exchange.head().path())));
    }

    /** Returns a router with one more page. */
    public HttpRouter withPage(String path, RequestHandler page) {
        Map<String, RequestHandler> all = new HashMap<>(pages);
        all.put(path, page);
        return new HttpRouter(all, gateway, v2, console, access);
    }

    /** Returns a router that also passes the requests under {@code /v2/} to a handler. */
    public HttpRouter withV2(RequestHandler handler) {
        return new HttpRouter(pages, gateway, Optional.of(handler), console, access);
    }

    /** Returns a router that also passes the requests for the console and for Prometheus' discovery to a handler. */
    public HttpRouter withConsole(RequestHandler handler) {
        return new HttpRouter(pages, gateway, v2, Optional.of(handler), access);
    }

    private static Map<String, RequestHandler> monitoringPages(Monitoring monitoring) {
        Map<String, RequestHandler> pages =
                new HashMap<>(new ProbeHandlers(monitoring.member(), monitoring.listener()).pages());
        pages.put("/health", new HealthPage(monitoring.member(), monitoring.listener()));
        pages.put("/metrics", slowPage(METRICS_TYPE, monitoring.metrics(), monitoring));
        return pages;
    }

    /**
     * The handlers for a listener.
     *
     * @param budget memory for incomplete requests
     */
    public HttpPipeline pipeline(ReceiveBudget budget) {
        return pipeline -> HttpConnection.install(pipeline, this, budget);
    }

    @Override
    public ExchangeListener handle(HttpServerExchange exchange) {
        if (access.rejectHost(exchange)) {
            return ExchangeListener.IGNORING;
        }
        // The console itself rejects all other origins, even behind a proxy and regardless of --cors.
        if (console.isPresent() && isForConsole(exchange.head())) {
            return !exchange.head().path().equals(PROMETHEUS) && access.rejectForeignHost(exchange)
                    ? ExchangeListener.IGNORING
                    : console.get().handle(exchange);
        }
        if (access.rejectOrigin(exchange)) {
            return ExchangeListener.IGNORING;
        }
        access.addCorsHeaders(exchange);
        if (exchange.head().method().equals("OPTIONS")) {
            return exchange.respondAndIgnoreBody(CompleteHttpResponse.empty(200));
        }
        return route(exchange);
    }

    @Override
    public boolean isLeaseRenewal(RequestHead head) {
        return head.path().equals(GATEWAY + KEEP_ALIVE) || head.path().equals(BETA_GATEWAY + KEEP_ALIVE);
    }

    /** Browsers that request the root are redirected to the console. Other clients get etcd's 404. */
    private static boolean isForConsole(RequestHead head) {
        String path = head.path();
        return (path.equals("/") && head.header("Accept").orElse("").contains("text/html"))
                || path.startsWith("/ui/")
                || path.equals("/ui")
                || path.equals(PROMETHEUS);
    }

    private ExchangeListener route(HttpServerExchange exchange) {
        String path = exchange.head().path();
        if (gateway.isPresent() && (path.startsWith(GATEWAY) || path.startsWith(BETA_GATEWAY))) {
            if (exchange.tlsSession().filter(access.namesUser()).isPresent()) {
                return exchange.respondAndIgnoreBody(CompleteHttpResponse.error(400, COMMON_NAME_IGNORED));
            }
            return gateway.get().begin(exchange, GATEWAY + path.substring(path.indexOf('/', 1) + 1));
        }
        return handle(exchange, path.startsWith(V2) ? v2.orElse(null) : pages.get(path));
    }

    private static ExchangeListener handle(HttpServerExchange exchange, @Nullable RequestHandler page) {
        return page != null ? page.handle(exchange) : exchange.respondAndIgnoreBody(CompleteHttpResponse.notFound());
    }

    /** Writes the content of a page. Called on the executor for slow pages. */
    @FunctionalInterface
    public interface PageContent {
        void write(OutputStream out) throws IOException;
    }

    /** Returns a handler that writes a page on an executor instead of the event loop. */
    private static RequestHandler slowPage(String contentType, PageContent content, Monitoring monitoring) {
        return exchange -> {
            Executor executor = monitoring.executor().of(Tenant.of(exchange.remoteAddress()));
            try {
                executor.execute(() -> send(exchange, contentType, content, monitoring.sender()));
            } catch (RejectedExecutionException busy) {
                exchange.respond(CompleteHttpResponse.error(503, "503 Service Unavailable"));
            }
            return ExchangeListener.IGNORING;
        };
    }

    private static void send(
            HttpServerExchange exchange, String contentType, PageContent content, ResponseSender sender) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try {
            content.write(body);
        } catch (IOException | RuntimeException broken) {
            LOG.log(System.Logger.Level.ERROR, "cannot render a monitoring page", broken);
            exchange.respond(CompleteHttpResponse.error(500, "500 Internal Server Error"));
            return;
        }
        if (!sender.trySendEvicting(exchange, contentType, body.toByteArray())) {
            exchange.respond(CompleteHttpResponse.error(503, "not enough memory for this response; try again"));
        }
    }

    /**
     * Writes {@code /debug/vars} in the format of Go's {@code expvar} package. The command line contains only the
     * executable, because arguments may contain secrets.
     */
    private static void writeDebugVars(OutputStream out) throws IOException {
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        long collections = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
        long descriptors = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : 0;
        ByteBuf command = Unpooled.buffer();
        ProtobufJsonWriter.string(ProcessHandle.current().info().command().orElse("java"), command);
        String page = "{\n\"cmdline\": [" + command.toString(StandardCharsets.UTF_8) + "],\n\"file_descriptor_limit\": "
                + descriptors + ",\n\"memstats\": {\"HeapAlloc\":" + heap.getUsed() + ",\"HeapSys\":"
                + heap.getCommitted() + ",\"NumGC\":" + collections + "}\n}\n";
        out.write(page.getBytes(StandardCharsets.UTF_8));
    }
}
