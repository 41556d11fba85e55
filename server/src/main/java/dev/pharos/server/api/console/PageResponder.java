package dev.pharos.server.api.console;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.Caller;
import dev.pharos.kvstore.backend.Backend.BackendClosedException;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.console.page.PageRenderer;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.server.api.console.page.Viewer;
import dev.pharos.server.config.resources.MemberMemoryPlan;
import dev.pharos.server.network.http.BodyAggregator;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHead.QueryParameters;
import dev.pharos.server.network.http.ResponseSender;
import dev.pharos.server.observation.log.AuditLog;
import dev.pharos.server.security.Authenticator;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.pharospb.RenderRequest;
import dev.pharos.wire.value.KeyRange;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Serves requests for the data of pages: identifies the user, renders the page, and audits it. Prometheus has a thread
 * and memory of its own, so that it keeps its targets whatever browsers do. Thread-safe.
 */
final class PageResponder implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(PageResponder.class.getName());
    private static final int MAX_TARGET_CHARS = 16 * 1024;
    private static final int MAX_PARAMETERS = 100;
    private static final int MAX_BODY_BYTES = 256 * 1024;

    /** These are served while the console is off too. */
    private static final List<String> PAGES_OF_COMMANDS =
            List.of("bundle", "coordination", "doctor", "moment", "quotas", "services", "times", "top");

    /** Commands act on what these pages say, so they must reflect all earlier writes. The others need no leader. */
    private static final Set<String> LINEARIZABLE_PAGES = Set.of("coordination", "services");

    private static final int MAX_AUDITED_CHARS = 1024;

    /** The objects of a waiting request, apart from its head. */
    private static final int REQUEST_OVERHEAD_BYTES = 2048;

    private final MemberContext member;
    private final PageRenderer pages;
    private final PageStreams streams;
    private final Optional<AuditLog> auditLog;
    private final RenderQueue pageQueue;
    private final ResponseSender pageSender;
    private final RenderQueue prometheusQueue;
    private final ResponseSender prometheusSender;
    private final long maxPrometheusChars;

    private interface Reply {
        void send(Caller caller, Viewer viewer) throws InterruptedException;
    }

    PageResponder(WebConsole.Context context, PageRenderer pages, PageStreams streams, ResponseSender pageSender) {
        this.member = context.sources().member();
        this.pages = pages;
        this.streams = streams;
        this.auditLog = context.auditLog();
        this.pageSender = pageSender;
        MemberMemoryPlan memory = context.memory();
        this.pageQueue = new RenderQueue("console-read", 2, memory.waitingPages("console"));
        this.prometheusQueue = new RenderQueue("console-prometheus", 1, memory.waitingPages("prometheus"));
        this.prometheusSender = new ResponseSender(memory.unreadPages("prometheus"));
        this.maxPrometheusChars = prometheusSender.capacityBytes() / 2;
    }

    /** Sends a page once, or as a stream of events if the client accepts that. */
    ExchangeListener servePage(HttpServerExchange exchange, String page, CompletionStage<Caller> identified) {
        Map<String, String> parameters = parametersOf(exchange);
        if (PageRenderer.NOT_STREAMED.contains(page)
                || !exchange.head().header("Accept").orElse("").contains(PageStreams.CONTENT_TYPE)) {
            serve(exchange, identified, pageQueue, (caller, viewer) -> {
                PageRenderer.Rendered rendered = pages.render(page, parameters, viewer);
                JsonBuilder data = rendered.data().with("revision", rendered.revision());
                sendJson(pageSender, exchange, viewer, data.toString());
            });
            return ExchangeListener.IGNORING;
        }
        PageStreams.Subscriber subscriber = streams.newSubscriber(exchange);
        serve(exchange, identified, pageQueue, (caller, viewer) -> subscriber.start(page, parameters, caller, viewer));
        return subscriber;
    }

    /** Sends the page that depends on the request's body. */
    ExchangeListener servePosted(HttpServerExchange exchange, CompletionStage<Caller> identified) {
        return new BodyAggregator(exchange, MAX_BODY_BYTES) {
            @Override
            protected void onBody(byte[] body) {
                Reply reply = (caller, viewer) -> {
                    Map<String, String> parameters =
                            Map.of(PageRenderer.BODY, new String(body, StandardCharsets.UTF_8));
                    JsonBuilder data = pages.render(PageRenderer.POSTED_PAGE, parameters, viewer)
                            .data();
                    sendJson(pageSender, exchange, viewer, data.toString());
                };
                serve(exchange, identified, pageQueue, reply, body.length);
            }

            @Override
            protected void onTooLarge(long atLeastBytes) {
                String advice = "the file exceeds the console's limit of 256 KiB; use pharos config push";
                reject(exchange, "", new PageException(413, advice));
            }
        };
    }

    /** Renders a page for a gRPC call, which is audited as such. */
    CompletableFuture<String> render(RenderRequest request, Caller caller, Tenant tenant, BooleanSupplier isCancelled) {
        CompletableFuture<String> json = new CompletableFuture<>();
        Runnable rendering = () -> {
            try {
                json.complete(
                        isCancelled.getAsBoolean()
                                ? ""
                                : pages.render(request.getPage(), request.getParametersMap(), Viewer.of(member, caller))
                                        .data()
                                        .toString());
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException failure) {
                json.completeExceptionally(failure);
            }
        };
        try {
            if (!PAGES_OF_COMMANDS.contains(request.getPage())) {
                throw new PageException(404, "unknown page; valid pages are " + String.join(", ", PAGES_OF_COMMANDS));
            }
            if (request.getSerializedSize() > MAX_TARGET_CHARS) {
                throw new PageException(414, "the parameters exceed the limit of " + MAX_TARGET_CHARS + " bytes");
            }
            long bytes = REQUEST_OVERHEAD_BYTES + (long) request.getSerializedSize();
            CompletableFuture<?> current = LINEARIZABLE_PAGES.contains(request.getPage())
                    ? confirmCurrentData()
                    : CompletableFuture.completedFuture(null);
            whenDone(current.thenRun(() -> pageQueue.submit(tenant, bytes, rendering)), (queued, failure) -> {
                if (failure != null) {
                    json.completeExceptionally(failure);
                }
            });
        } catch (PageException rejected) {
            json.completeExceptionally(rejected);
        }
        return json;
    }

    /** A partitioned member may have an outdated list of instances, so it must respond with an error. */
    void servePrometheus(HttpServerExchange exchange, CompletionStage<Caller> identified) {
        Map<String, String> parameters = parametersOf(exchange);
        // A mistyped filter would make Prometheus scrape everything.
        if (!Set.of("service", "port", "registry")
                .containsAll(exchange.head().query().parameters().keySet())) {
            throw new PageException(400, "unknown parameter; valid parameters are service, port and registry");
        }
        serve(exchange, identified, prometheusQueue, (caller, viewer) -> {
            awaitCurrentData();
            String targets = pages.prometheusTargets(parameters, Viewer.of(member, caller), maxPrometheusChars);
            sendJson(prometheusSender, exchange, viewer, targets);
        });
    }

    private static void sendJson(ResponseSender sender, HttpServerExchange exchange, Viewer viewer, String json) {
        byte[] body = (json + "\n").getBytes(StandardCharsets.UTF_8);
        if (!sender.trySend(exchange, viewer.user(), CompleteHttpResponse.JSON, body)) {
            throw PageException.outOfMemory();
        }
    }

    /** Completes when the store has all earlier writes, or fails with a {@link PageException}. */
    private CompletableFuture<?> confirmCurrentData() {
        String problem = "this member cannot confirm that its data is up to date: ";
        if (member.status().leader() == 0) {
            return CompletableFuture.failedFuture(new PageException(503, problem + EtcdError.NO_LEADER.message()));
        }
        return member.reads().confirm().copy().orTimeout(10, TimeUnit.SECONDS).exceptionally(unconfirmed -> {
            throw new PageException(503, problem + "a quorum did not respond");
        });
    }

    private void awaitCurrentData() throws InterruptedException {
        try {
            confirmCurrentData().get();
        } catch (ExecutionException unconfirmed) {
            throw explain(Objects.requireNonNullElse(unconfirmed.getCause(), unconfirmed));
        }
    }

    /** Empty parameters count as missing, and repeated ones are joined with commas. */
    private static Map<String, String> parametersOf(HttpServerExchange exchange) {
        QueryParameters query = exchange.head().query();
        if (exchange.target().length() > MAX_TARGET_CHARS || query.count() > MAX_PARAMETERS) {
            throw new PageException(
                    414,
                    "the URL is limited to " + MAX_TARGET_CHARS + " characters and " + MAX_PARAMETERS + " parameters");
        }
        Map<String, String> parameters = new TreeMap<>();
        query.parameters().forEach((name, values) -> parameters.put(name, String.join(",", values)));
        parameters.values().removeIf(String::isEmpty);
        parameters.keySet().retainAll(PageRenderer.PARAMETERS);
        return parameters;
    }

    private void serve(
            HttpServerExchange exchange, CompletionStage<Caller> identified, RenderQueue queue, Reply reply) {
        serve(exchange, identified, queue, reply, 0);
    }

    /** Unauthenticated callers are rejected before they are queued. */
    private void serve(
            HttpServerExchange exchange,
            CompletionStage<Caller> identified,
            RenderQueue queue,
            Reply reply,
            long bodyBytes) {
        long bytes = REQUEST_OVERHEAD_BYTES + 2 * exchange.headBytes() + bodyBytes;
        detach(identified
                .toCompletableFuture()
                .thenAccept(caller -> queue.submit(
                        Tenant.of(Viewer.of(member, caller).user(), exchange.remoteAddress()),
                        bytes,
                        () -> respond(exchange, caller, reply)))
                .exceptionally(failure -> {
                    reject(exchange, "", CompletionCause.of(failure));
                    return null;
                }));
    }

    private void respond(HttpServerExchange exchange, Caller caller, Reply reply) {
        String user = "";
        try {
            if (exchange.isConnected()) {
                Viewer viewer = Viewer.of(member, caller);
                user = viewer.user();
                reply.send(caller, viewer);
                audit(exchange, user, "OK");
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException failure) {
            reject(exchange, user, failure);
        }
    }

    private void reject(HttpServerExchange exchange, String user, Throwable failure) {
        PageException explained = explain(failure);
        audit(exchange, user, "HTTP " + explained.status());
        exchange.respond(explained.toResponse());
    }

    static PageException explain(Throwable wrapped) {
        Throwable failure = CompletionCause.of(wrapped);
        if (failure instanceof PageException explained) {
            return explained;
        }
        if (failure instanceof RequestRejectedException rejected) {
            EtcdError error = rejected.error();
            if (error.requiresNewToken() || error == EtcdError.USER_EMPTY || error == EtcdError.AUTH_FAILED) {
                return new PageException(
                        401,
                        "authentication required; log in, or send a password or auth token (" + error.message() + ")");
            }
            return new PageException(error == EtcdError.COMPACTED ? 410 : 503, error.message());
        }
        if (failure instanceof BackendClosedException) {
            return new PageException(503, "the console is busy; try again");
        }
        LOG.log(System.Logger.Level.ERROR, "cannot render a console page", failure);
        return new PageException(500, "cannot render the page; see the member's log for the reason");
    }

    private void audit(HttpServerExchange exchange, String user, String result) {
        auditLog.ifPresent(log -> {
            String target = exchange.target();
            Map<String, Object> record = new LinkedHashMap<>();
            record.put("user", user);
            record.put("address", Authenticator.addressText(exchange.remoteAddress()));
            record.put(
                    "call",
                    exchange.head().method() + " " + target.substring(0, Math.min(target.length(), MAX_AUDITED_CHARS)));
            record.put("result", result);
            record.values().remove("");
            AuthState auth = member.auth();
            if (auth.isEnabled()
                    && (!result.equals("OK")
                            || auth.permissionsOf(user)
                                    .readableParts(KeyRange.all())
                                    .isEmpty())) {
                log.writeLimited(user, record);
            } else {
                log.writeRead(user, record);
            }
        });
    }

    @Override
    public void close() {
        pageQueue.close();
        prometheusQueue.close();
    }

    /**
     * Runs renderings on a few threads. Tenants take turns, and the memory of waiting requests is limited. Thread-safe.
     */
    static final class RenderQueue implements AutoCloseable {

        private final FairBudget waiting;
        private final ThreadPoolExecutor threads;

        /** The last task of each tenant. Only a tenant's first task is in the threads' queue. */
        private final Map<Tenant, CompletableFuture<?>> lastTasks = new ConcurrentHashMap<>();

        RenderQueue(String name, int threadCount, FairBudget waiting) {
            this.waiting = waiting;
            this.threads = new ThreadPoolExecutor(
                    threadCount,
                    threadCount,
                    1,
                    TimeUnit.MINUTES,
                    new LinkedBlockingQueue<>(),
                    new DefaultThreadFactory(name, true));
            threads.allowCoreThreadTimeOut(true);
        }

        /**
         * Queues a task.
         *
         * @param bytes the memory that the task retains
         * @throws PageException if the queue's memory is used up
         */
        void submit(Tenant tenant, long bytes, Runnable task) {
            Account memory = waiting.open(tenant);
            if (!memory.tryCharge(bytes)) {
                throw new PageException(503, "the console is busy; try again");
            }
            CompletableFuture<Void> finished = new CompletableFuture<>();
            CompletableFuture<?> previous = lastTasks.put(tenant, finished);
            whenDone(
                    Objects.requireNonNullElse(previous, CompletableFuture.completedFuture(null))
                            .thenRunAsync(task, threads),
                    (done, failure) -> {
                        memory.close();
                        lastTasks.remove(tenant, finished);
                        // After the close, the rest of the tenant's tasks is dropped.
                        if (!threads.isShutdown()) {
                            finished.complete(null);
                        }
                    });
        }

        @Override
        public void close() {
            threads.shutdownNow();
        }
    }
}
