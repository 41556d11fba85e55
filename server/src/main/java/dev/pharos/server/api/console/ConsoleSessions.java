package dev.pharos.server.api.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.pharos.kvstore.auth.AuthInfo;
import dev.pharos.kvstore.auth.Caller;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.server.network.http.BodyAggregator;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHead;
import dev.pharos.server.security.Authenticator;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.authpb.User;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateResponse;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Logs browsers in, and finds out who sent a request. Thread-safe.
 *
 * <p>A session is an ordinary auth token, split into two random halves. One is in a cookie that scripts can't read. The
 * other is the CSRF token, which the page sends in a header. Either half alone is useless. This protects against other
 * web sites that make the browser send the cookie, and against servers on other ports of this host, which also receive
 * the cookie.
 */
final class ConsoleSessions {
    private static final String CSRF_HEADER = "X-Pharos-Csrf";
    private static final String AUTHORIZATION = "Authorization";
    private static final String BASIC = "Basic ";
    private static final int MAX_LOGIN_BYTES = 16 * 1024;
    private static final Pattern PORT = Pattern.compile(":(\\d{1,5})$");

    private final MemberContext member;
    private final Authenticator authenticator;
    private final Channel services;
    private final SecureRandom random = new SecureRandom();

    ConsoleSessions(MemberContext member, Authenticator authenticator, Channel services) {
        this.member = member;
        this.authenticator = authenticator;
        this.services = services;
    }

    /** Other sites can't add a header to a request, because the console allows them nothing through CORS. */
    static void requireOwnScript(HttpServerExchange exchange) {
        RequestHead head = exchange.head();
        if (head.header(CSRF_HEADER).isEmpty()
                || !head.header("Sec-Fetch-Site").orElse("same-origin").equals("same-origin")) {
            throw new PageException(403, "this path is reserved for the web console; other clients must use /v3/");
        }
    }

    /** Turns the session of a request, if it has one, into the header that carries auth tokens. */
    void addToken(HttpServerExchange exchange) {
        RequestHead head = exchange.head();
        String name = cookieName(head);
        byte[] cookie = head.headers().getAll("Cookie").stream()
                .flatMap(header -> ServerCookieDecoder.LAX.decode(header).stream())
                .filter(each -> each.name().equals(name))
                .map(Cookie::value)
                .findFirst()
                .map(value -> decode(Base64.getUrlDecoder(), value))
                .orElse(new byte[0]);
        byte[] csrfToken =
                decode(Base64.getUrlDecoder(), head.header(CSRF_HEADER).orElse(""));
        if (cookie.length > 0 && cookie.length == csrfToken.length) {
            String token = new String(xor(cookie, csrfToken), ISO_8859_1);
            if (token.chars().allMatch(next -> next > ' ' && next <= '~')) {
                head.headers().set(AUTHORIZATION, token);
            }
        }
    }

    /** Members on one host differ only by their ports, which browsers ignore for cookies. */
    private static String cookieName(RequestHead head) {
        Matcher port = PORT.matcher(head.header("Host").orElse(""));
        return port.find() ? "pharos-session-" + port.group(1) : "pharos-session";
    }

    private static byte[] decode(Base64.Decoder decoder, String text) {
        try {
            return decoder.decode(text);
        } catch (IllegalArgumentException malformed) {
            return new byte[0];
        }
    }

    private static byte[] xor(byte[] one, byte[] other) {
        byte[] result = new byte[one.length];
        for (int i = 0; i < result.length; i++) {
            result[i] = (byte) (one[i] ^ other[i]);
        }
        return result;
    }

    /** Returns the sender of a request by its session, auth token, password or client certificate. */
    CompletionStage<Caller> callerOf(HttpServerExchange exchange) {
        addToken(exchange);
        String header = exchange.head().header(AUTHORIZATION).orElse("");
        if (!member.auth().isEnabled() || !header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return CompletableFuture.completedFuture(authenticator.credentialsOf(exchange));
        }
        String[] credentials =
                new String(decode(Base64.getDecoder(), header.substring(BASIC.length())), UTF_8).split(":", 2);
        String name = credentials[0];
        ByteString password = ByteString.copyFromUtf8(credentials.length == 2 ? credentials[1] : "");
        ByteString hash = member.auth().findUser(name).map(User::getPassword).orElse(ByteString.EMPTY);
        try {
            return authenticator
                    .checkPassword(name, password, hash, Authenticator.addressText(exchange.remoteAddress()))
                    .thenApply(isRight -> state -> {
                        if (!isRight || !state.hasPassword(name, hash)) {
                            throw new RequestRejectedException(EtcdError.AUTH_FAILED);
                        }
                        return new AuthInfo(name, state.revision());
                    });
        } catch (RequestRejectedException overloaded) {
            return CompletableFuture.failedFuture(overloaded);
        }
    }

    ExchangeListener logIn(HttpServerExchange exchange) {
        return new BodyAggregator(exchange, MAX_LOGIN_BYTES) {
            @Override
            protected void onBody(byte[] body) {
                Optional<AuthenticateRequest> request = parseLogin(body);
                if (member.status().leader() == 0) {
                    reject(exchange, 503, EtcdError.NO_LEADER.message());
                } else if (request.isPresent()) {
                    authenticate(exchange, request.get());
                } else {
                    reject(exchange, 400, "the body must be a JSON object with the fields name and password");
                }
            }

            @Override
            protected void onTooLarge(long atLeastBytes) {
                reject(exchange, 413, "the user name or password is too long");
            }
        };
    }

    private static void reject(HttpServerExchange exchange, int status, String message) {
        exchange.respond(new PageException(status, message).toResponse());
    }

    private static Optional<AuthenticateRequest> parseLogin(byte[] body) {
        try {
            JsonObject json = JsonParser.parseString(new String(body, UTF_8)).getAsJsonObject();
            return Optional.of(AuthenticateRequest.newBuilder()
                    .setName(json.get("name").getAsString())
                    .setPassword(json.get("password").getAsString())
                    .build());
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }

    /** Calls the gRPC service, so that the login is throttled and audited like any other. */
    private void authenticate(HttpServerExchange exchange, AuthenticateRequest request) {
        Metadata headers = new Metadata();
        headers.put(Authenticator.CLIENT_ADDRESS, Authenticator.addressText(exchange.remoteAddress()));
        String attributes = cookieAttributes(exchange);
        AuthGrpc.newStub(services)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .authenticate(request, new StreamObserver<>() {
                    @Override
                    public void onNext(AuthenticateResponse response) {
                        exchange.respond(newSession(response.getToken(), cookieName(exchange.head()), attributes));
                    }

                    @Override
                    public void onError(Throwable failure) {
                        Status status = Status.fromThrowable(failure);
                        int httpStatus = status.getCode() == Status.Code.INVALID_ARGUMENT ? 401 : 503;
                        reject(exchange, httpStatus, String.valueOf(status.getDescription()));
                    }

                    @Override
                    public void onCompleted() {}
                });
    }

    private CompleteHttpResponse newSession(String token, String cookieName, String attributes) {
        byte[] plain = token.getBytes(ISO_8859_1);
        byte[] csrfToken = new byte[plain.length];
        random.nextBytes(csrfToken);
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        JsonBuilder body = JsonBuilder.object("csrfToken", base64.encodeToString(csrfToken));
        return CompleteHttpResponse.json(200, body.toString())
                .with("Set-Cookie", cookieName + "=" + base64.encodeToString(xor(plain, csrfToken)) + attributes);
    }

    /** Without a path, the cookie applies to the parent path of this request, even if a proxy rewrites it. */
    private static String cookieAttributes(HttpServerExchange exchange) {
        boolean isSecure = exchange.tlsSession().isPresent()
                || exchange.head().header("X-Forwarded-Proto").equals(Optional.of("https"));
        return "; HttpOnly; SameSite=Strict" + (isSecure ? "; Secure" : "");
    }

    /** The browser forgets its cookie even if the other members cannot be told. */
    ExchangeListener logOut(HttpServerExchange exchange) {
        addToken(exchange);
        String cookie = cookieName(exchange.head()) + "=; Max-Age=0" + cookieAttributes(exchange);
        authenticator.logOut(authenticator.credentialsOf(exchange).token()).whenComplete((done, failure) -> {
            CompleteHttpResponse response = failure == null
                    ? CompleteHttpResponse.json(200, "{}")
                    : new PageException(503, "the other members accept this session until its token expires")
                            .toResponse();
            exchange.respond(response.with("Set-Cookie", cookie));
        });
        return ExchangeListener.IGNORING;
    }
}
