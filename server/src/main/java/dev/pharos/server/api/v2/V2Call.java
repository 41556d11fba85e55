package dev.pharos.server.api.v2;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.auth.Caller;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.v2store.V2Exception;
import dev.pharos.kvstore.v2store.V2Exception.Code;
import dev.pharos.kvstore.v2store.V2Json;
import dev.pharos.kvstore.v2store.V2Listing.Scope;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.v2.V2Api.V2HttpException;
import dev.pharos.server.api.v2.V2Authorizer.DeniedException;
import dev.pharos.server.api.v2.V2Authorizer.Login;
import dev.pharos.server.network.http.BodyAggregator;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHead;
import dev.pharos.server.network.limits.ReceiveAccount;
import dev.pharos.server.network.limits.ReceiveBudget;
import dev.pharos.server.observation.log.AuditLog;
import dev.pharos.server.security.Authenticator;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.value.KeyRange;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One request of the v2 API: identifies the client, collects the body, and sends and audits the response. Owned by the
 * event loop of the connection.
 */
final class V2Call extends BodyAggregator {

    static final String INDEX_HEADER = "X-Etcd-Index";

    private static final String INSUFFICIENT_CREDENTIALS = "Insufficient credentials";
    private static final System.Logger LOG = System.getLogger(V2Call.class.getName());

    /** How long a client may take to read one chunk of a response. */
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(60);

    /** @param unsent disconnects the clients with the most unread data when all together have too much */
    record Shared(V2Authorizer authorizer, Optional<AuditLog> auditLog, ReceiveBudget unsent, String clusterId) {}

    private final HttpServerExchange exchange;
    private final V2Api.Route route;
    private final Shared shared;
    private @Nullable Login login;
    private byte @Nullable [] body;
    private Runnable onDisconnect = () -> {};
    private boolean isDisconnected;
    private long index;
    private Principal.@Nullable Origin origin;
    private @Nullable ByteString key;
    private boolean isRecursive;

    private V2Call(HttpServerExchange exchange, V2Api.Route route, Shared shared) {
        super(exchange, route.maxBodyBytes());
        this.exchange = exchange;
        this.route = route;
        this.shared = shared;
    }

    static V2Call begin(HttpServerExchange exchange, V2Api.Route route, Shared shared) {
        V2Call call = new V2Call(exchange, route, shared);
        exchange.addHeader("X-Etcd-Cluster-ID", shared.clusterId());
        call.run(call::identify);
        return call;
    }

    private void identify() {
        boolean changesMembers = route.path().equals(V2MembersHandler.PATH) && !head().isGet();
        CompletableFuture<Login> identified = shared.authorizer().identify(exchange, changesMembers);
        if (identified.isDone()) {
            login = identified.join();
            return;
        }
        // The body stays in the socket while the login waits.
        exchange.pauseBody();
        await(identified, result -> {
            login = result;
            exchange.resumeBody();
            handleIfReady();
        });
    }

    @Override
    protected void onBody(byte[] complete) {
        body = complete;
        run(this::handleIfReady);
    }

    private void handleIfReady() {
        byte[] complete = body;
        if (login != null && complete != null) {
            body = null;
            route.handler().handle(this, complete);
        }
    }

    @Override
    protected void onTooLarge(long atLeastBytes) {
        fail(new RequestRejectedException(
                EtcdError.REQUEST_TOO_LARGE,
                "the request body exceeds the limit of " + route.maxBodyBytes() + " bytes"));
    }

    @Override
    public void onDisconnect() {
        isDisconnected = true;
        onDisconnect.run();
    }

    /** Sets what happens when the client stops sending, which for a watch means that it is gone. */
    void whenDisconnected(Runnable action) {
        onDisconnect = action;
        if (isDisconnected) {
            action.run();
        }
    }

    HttpServerExchange exchange() {
        return exchange;
    }

    RequestHead head() {
        return exchange.head();
    }

    /** The components of the path below that of the route. */
    List<String> pathBelowRoute() {
        return Arrays.stream(head().path().substring(route.path().length()).split("/", -1))
                .filter(name -> !name.isEmpty())
                .toList();
    }

    Login login() {
        if (login == null) {
            throw new IllegalStateException("the client has not been identified yet");
        }
        return login;
    }

    Tenant tenant() {
        return Tenant.of(login == null ? "" : login.user(), exchange.remoteAddress());
    }

    /** Returns the principal for the writes of this request. Call it on the event loop. */
    Principal principal() {
        if (origin == null) {
            origin = new Principal.Origin(
                    head().method() + " " + route.path(),
                    Authenticator.addressText(exchange.remoteAddress()),
                    login().commonName());
        }
        return new Principal(Caller.named(login().user()), tenant(), origin);
    }

    /** Runs a step, and responds with the error if it throws. */
    void run(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException failure) {
            fail(CompletionCause.of(failure));
        }
    }

    /** Continues on the event loop when the result is available, or responds with its error. */
    <T> void await(CompletionStage<T> result, Consumer<T> next) {
        result.whenCompleteAsync(
                (value, failure) -> {
                    if (failure == null) {
                        run(() -> next.accept(value));
                    } else {
                        fail(CompletionCause.of(failure));
                    }
                },
                exchange.executor());
    }

    /** Sets the key for the audit log. The URL may obscure the key through encoding. */
    void setKey(ByteString cleaned, Scope scope) {
        key = cleaned.isEmpty() ? ByteString.copyFromUtf8("/") : cleaned;
        isRecursive = scope != Scope.CHILDREN;
    }

    /** Sets the index of the store that the response refers to. */
    void setIndex(long storeIndex) {
        index = storeIndex;
        exchange.addHeader(INDEX_HEADER, Long.toString(storeIndex));
    }

    void respond(int status, JsonBuilder json) {
        respond(status, json + "\n");
    }

    void respond(int status, String json) {
        respond(CompleteHttpResponse.json(status, json));
    }

    void respond(int status, ByteString json) {
        respond(CompleteHttpResponse.of(
                status, CompleteHttpResponse.JSON, Unpooled.wrappedBuffer(json.asReadOnlyByteBuffer())));
    }

    void respond(CompleteHttpResponse response) {
        audit(response.status());
        exchange.respond(response, holdUntilSent(response.body().readableBytes()));
    }

    void startResponse() {
        audit(200);
        exchange.startResponse(200, Map.of("Content-Type", CompleteHttpResponse.JSON));
    }

    /** Writes a chunk of a started response. Write the next one only after {@code onSent}, which runs in any case. */
    void write(ByteString chunk, Runnable onSent) {
        Runnable release = holdUntilSent(chunk.size());
        exchange.write(Unpooled.wrappedBuffer(chunk.asReadOnlyByteBuffer()), () -> {
            release.run();
            exchange.executor().execute(onSent);
        });
    }

    private Runnable holdUntilSent(int bytes) {
        if (bytes <= ReceiveBudget.UNCOUNTED_BYTES) {
            return () -> {};
        }
        Future<?> deadline = exchange.schedule(exchange::abort, SEND_TIMEOUT);
        ReceiveAccount account = shared.unsent().open(tenant(), exchange.executor(), exchange::abort);
        account.setHeldBytes(bytes);
        return () -> {
            deadline.cancel(false);
            account.setHeldBytes(0);
        };
    }

    /** Responds with an error, in the format of the route. */
    void fail(Throwable failure) {
        if (exchange.hasBegun()) {
            exchange.abort();
        } else if (failure instanceof V2Exception error && isForKeys()) {
            respond(error, "");
        } else if (failure instanceof V2Exception error) {
            respond(500, error.detail(), "");
        } else if (failure instanceof V2HttpException error) {
            respond(error.status(), String.valueOf(error.getMessage()), "");
        } else if (failure instanceof DeniedException denied) {
            fail(Code.UNAUTHORIZED, INSUFFICIENT_CREDENTIALS, denied.explanation());
        } else if (failure instanceof RequestRejectedException rejected) {
            Code code = rejected.error() == EtcdError.REQUEST_TOO_LARGE ? Code.INVALID_FORM : Code.RAFT_INTERNAL;
            fail(code, rejected.error().message(), rejected.advice());
        } else if (failure instanceof StatusRuntimeException quota) {
            respond(429, String.valueOf(quota.getStatus().getDescription()), "");
        } else if (failure instanceof RejectedExecutionException) {
            fail(Code.RAFT_INTERNAL, EtcdError.TOO_MANY_REQUESTS.message(), "");
        } else {
            LOG.log(System.Logger.Level.ERROR, "a v2 API request failed with an unexpected error", failure);
            fail(Code.RAFT_INTERNAL, "Internal Server Error", "");
        }
        exchange.resumeBody();
    }

    private boolean isForKeys() {
        return route.path().equals(V2KeyRequest.PATH);
    }

    private void fail(Code code, String detail, String explanation) {
        if (isForKeys()) {
            respond(new V2Exception(code, detail), explanation);
        } else {
            respond(code.httpStatus(), detail, explanation);
        }
    }

    private void respond(V2Exception error, String explanation) {
        setIndex(error.index());
        respond(
                error.code().httpStatus(),
                new V2Json().error(error, explanation).take());
    }

    private void respond(int status, String message, String explanation) {
        JsonBuilder json = JsonBuilder.object("message", message);
        if (!explanation.isEmpty()) {
            json.with("explanation", explanation);
        }
        respond(status, json.toString());
    }

    /** The parameters are left out, because they contain values. The write gate audits writes. */
    private void audit(int status) {
        if (origin != null && origin.hasWritten()) {
            return;
        }
        shared.auditLog().ifPresent(log -> {
            String user = login == null ? "" : login.user();
            ByteString subject = key != null
                    ? key
                    : ByteString.copyFromUtf8(
                            pathBelowRoute().stream().map(name -> "/" + name).collect(Collectors.joining()));
            Map<String, Object> record = new LinkedHashMap<>();
            record.put("user", user);
            record.put("certificate", login == null ? "" : login.commonName());
            record.put("address", Authenticator.addressText(exchange.remoteAddress()));
            record.put("call", head().method() + " " + route.path());
            record.put(
                    "keys",
                    subject.isEmpty()
                            ? ""
                            : List.of(KeyRange.from(subject, ByteString.EMPTY).toShortString()));
            record.put("details", isRecursive ? Map.of("recursive", true) : "");
            record.put("index", index);
            record.put("result", status < 400 ? "OK" : "HTTP " + status);
            record.values().removeAll(List.of("", 0L));
            if (login == null || !login.hasUsedGrant()) {
                log.writeLimited(user, record);
            } else {
                log.writeRead(user, record);
            }
        });
    }
}
