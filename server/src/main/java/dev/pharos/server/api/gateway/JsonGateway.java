package dev.pharos.server.api.gateway;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.protobuf.Message;
import dev.pharos.server.api.gateway.GatewayCall.GatewayResponse;
import dev.pharos.server.api.gateway.JsonResponseEncoder.Text;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.HttpServerExchange.ProtocolUpgrade;
import dev.pharos.server.network.http.RequestHead;
import dev.pharos.server.network.limits.ReceiveBudget;
import dev.pharos.server.security.Authenticator;
import dev.pharos.wire.internal.GatewayHttpStatus;
import dev.pharos.wire.internal.GrpcRejection;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * etcd's JSON gateway: each path under {@code /v3/} calls a gRPC method over a channel, so its requests pass the same
 * interceptors as all others. The body of the request is the message in JSON, and so is the response or error. Streams
 * respond with one line per message, or with one frame over a WebSocket.
 *
 * <pre>
 *   HTTP request ----+                                    +--- HttpGatewayResponse
 *                    +--- GatewayCall --- io.grpc.Channel |
 *   WebSocket -------+         '------ GatewayResponse ---+--- WebSocketResponse
 * </pre>
 *
 * <p>Thread-safe. A call belongs to the event loop of its connection; gRPC's callbacks run on the same loop.
 */
public final class JsonGateway {

    private static final Status NOT_FOUND = Status.NOT_FOUND.withDescription("Not Found");
    private static final Status WRONG_METHOD = Status.UNIMPLEMENTED.withDescription("Method Not Allowed");

    private final Channel channel;
    private final int maxMessageBytes;
    private final int maxOperations;
    private final JsonResponseEncoder encoder;

    /**
     * Creates a gateway to the services behind this channel.
     *
     * @param maxMessageBytes size limit of a request in protobuf, the same as on the gRPC port
     * @param maxOperations maximum number of operations in one branch of a transaction
     */
    public JsonGateway(Channel channel, int maxMessageBytes, int maxOperations, JsonResponseEncoder encoder) {
        this.encoder = encoder;
        this.maxOperations = maxOperations;
        this.channel = channel;
        this.maxMessageBytes = maxMessageBytes;
    }

    /**
     * Handles a request.
     *
     * @param path the path in its current form; the router translates those of older versions
     */
    public ExchangeListener begin(HttpServerExchange exchange, String path) {
        RequestHead head = exchange.head();
        Optional<MethodDescriptor<Message, Message>> method = GatewayRoutes.method(path);
        if (method.isEmpty()) {
            return exchange.respondAndIgnoreBody(HttpGatewayResponse.errorResponse(404, NOT_FOUND));
        }
        GatewayCall.Settings settings =
                new GatewayCall.Settings(channel, exchange.executor(), maxMessageBytes, maxOperations, encoder);
        if (WebsocketUpgrade.isRequested(head) && !WebsocketUpgrade.isValid(head)) {
            return exchange.respondAndIgnoreBody(
                    CompleteHttpResponse.error(400, "Bad Request").with("Sec-WebSocket-Version", "13"));
        }
        if (WebsocketUpgrade.isRequested(head)) {
            return new WebsocketUpgrade(exchange, settings, method.get());
        }
        if (!head.method().equals("POST")) {
            return exchange.respondAndIgnoreBody(HttpGatewayResponse.errorResponse(501, WRONG_METHOD));
        }
        return new HttpGatewayCall(exchange, settings, method.get());
    }

    /** Upgrades a connection to a WebSocket for one gateway call, when the upgrade request has ended. */
    private static final class WebsocketUpgrade implements ExchangeListener, ProtocolUpgrade {
        /** The only supported sub-protocol, which carries the token. */
        private static final String SUBPROTOCOL = "Bearer";

        private final HttpServerExchange exchange;
        private final GatewayCall.Settings settings;
        private final MethodDescriptor<Message, Message> method;

        WebsocketUpgrade(
                HttpServerExchange exchange, GatewayCall.Settings settings, MethodDescriptor<Message, Message> method) {
            this.exchange = exchange;
            this.settings = settings;
            this.method = method;
        }

        static boolean isRequested(RequestHead head) {
            String connection = head.header("Connection").orElse("");
            return head.isGet()
                    && head.header("Upgrade").orElse("").equalsIgnoreCase("websocket")
                    && Stream.of(connection.split(",")).map(String::trim).anyMatch("upgrade"::equalsIgnoreCase);
        }

        /** Whether the request has a key and a supported version; without a key there is no valid response. */
        static boolean isValid(RequestHead head) {
            return !head.header("Sec-WebSocket-Key").orElse("").isBlank()
                    && head.header("Sec-WebSocket-Version").orElse("").equals(WebSocketVersion.V13.toHttpHeaderValue());
        }

        @Override
        public void onEnd() {
            exchange.upgrade(this);
        }

        @Override
        public void takeOver(ChannelHandlerContext ctx, FullHttpRequest request, ReceiveBudget budget) {
            WebSocketGatewayCall call =
                    new WebSocketGatewayCall(settings, method, GrpcMetadataMapper.of(exchange), budget);
            ctx.pipeline().addAfter(ctx.name(), null, call);
            detach(new Handshaker(exchange.head().path(), settings.maxTextBytes(), call)
                    .handshake(ctx.channel(), request));
        }

        /** A handshaker whose frame decoder reports the memory of incomplete frames to the call. */
        private static final class Handshaker extends WebSocketServerHandshaker13 {
            private final WebSocketGatewayCall call;

            Handshaker(String path, int maxFrameBytes, WebSocketGatewayCall call) {
                super(path, SUBPROTOCOL, false, maxFrameBytes);
                this.call = call;
            }

            @Override
            protected WebSocketFrameDecoder newWebsocketDecoder() {
                return new WebSocket13FrameDecoder(decoderConfig()) {
                    @Override
                    public void channelRead(ChannelHandlerContext ctx, Object input) throws Exception {
                        super.channelRead(ctx, input);
                        call.reportHeldBytes(
                                actualReadableBytes() == 0
                                        ? 0
                                        : internalBuffer().capacity());
                    }
                };
            }
        }
    }

    /** A gateway call whose requests are the body of an HTTP request. Owned by the event loop of the exchange. */
    private static final class HttpGatewayCall implements ExchangeListener {
        /** How much input may wait for a slow service before reading from the client pauses. */
        private static final int MAX_WAITING_BYTES = 64 * 1024;

        private final HttpServerExchange exchange;
        private final GatewayCall.Settings settings;
        private final GatewayCall call;

        HttpGatewayCall(
                HttpServerExchange exchange, GatewayCall.Settings settings, MethodDescriptor<Message, Message> method) {
            this.exchange = exchange;
            this.settings = settings;
            this.call = GatewayCall.open(
                    settings,
                    method,
                    GrpcMetadataMapper.of(exchange),
                    new HttpGatewayResponse(exchange, method),
                    exchange::resumeBody);
        }

        @Override
        public void onData(ByteBuf bytes) {
            call.feed(bytes);
            int waiting = call.waitingBytes();
            if (waiting > settings.maxTextBytes()) {
                call.reject(GrpcRejection.messageTooLarge(waiting, settings.maxMessageBytes()));
            } else if (waiting > MAX_WAITING_BYTES && !call.hasSingleRequest() && !call.isReady()) {
                exchange.pauseBody();
            }
            exchange.setBufferedBytes(call.heldBytes());
        }

        @Override
        public void onEnd() {
            call.endOfInput();
            exchange.setBufferedBytes(call.heldBytes());
        }

        @Override
        public void onWritable() {
            call.onWritable();
        }

        @Override
        public void onDisconnect() {
            call.cancel();
        }
    }

    /** Sends the result of a gateway call as an HTTP response: a JSON object, or one line per message of a stream. */
    private static final class HttpGatewayResponse implements GatewayResponse {
        private static final String GRPC_CONTENT_TYPE = "Grpc-Metadata-Content-Type";

        private final HttpServerExchange exchange;
        private final boolean stream;
        private @Nullable Text single;

        HttpGatewayResponse(HttpServerExchange exchange, MethodDescriptor<?, ?> method) {
            this.exchange = exchange;
            this.stream = !method.getType().serverSendsOneMessage();
        }

        @Override
        public GatewayJson.Format format() {
            return stream
                    ? GatewayJson.Format.ofStream("\n", exchange.allocator())
                    : GatewayJson.Format.ofSingleResponse(exchange.allocator());
        }

        @Override
        public void send(Text text) {
            if (!stream) {
                single = text;
                return;
            }
            beginStream();
            exchange.write(text.bytes(), text.onSent());
        }

        private void beginStream() {
            if (!exchange.hasBegun()) {
                exchange.startResponse(
                        200, Map.of("Content-Type", CompleteHttpResponse.JSON, GRPC_CONTENT_TYPE, "application/grpc"));
            }
        }

        @Override
        public void reject(Status status) {
            dropSingle();
            exchange.respond(errorResponse(GatewayHttpStatus.of(status.getCode()), status));
        }

        @Override
        public void close(Status status, String explanation) {
            if (stream && status.isOk()) {
                beginStream();
                exchange.endResponse();
            } else if (stream && exchange.hasBegun()) {
                exchange.write(GatewayJson.streamError(status, explanation).writeByte('\n'));
                exchange.endResponse();
            } else if (status.isOk() && single != null) {
                Text text = single;
                single = null;
                exchange.respond(
                        jsonResponse(200, text.bytes()).with(GRPC_CONTENT_TYPE, "application/grpc"), text.onSent());
            } else {
                dropSingle();
                exchange.respond(callError(
                        status.isOk()
                                ? Status.INTERNAL.withDescription("the call completed without a response")
                                : status,
                        explanation));
            }
        }

        @Override
        public void abort() {
            dropSingle();
            exchange.abort();
        }

        private void dropSingle() {
            if (single != null) {
                single.drop();
                single = null;
            }
        }

        private CompleteHttpResponse callError(Status status, String explanation) {
            ByteBuf body = stream
                    ? GatewayJson.streamError(status, explanation).writeByte('\n')
                    : GatewayJson.error(status, explanation);
            CompleteHttpResponse response = jsonResponse(GatewayHttpStatus.of(status.getCode()), body);
            return status.getCode() == Status.Code.UNAUTHENTICATED
                    ? response.with("WWW-Authenticate", GatewayJson.text(status))
                    : response;
        }

        /** The response for an error before the call was made. */
        static CompleteHttpResponse errorResponse(int httpStatus, Status status) {
            return jsonResponse(httpStatus, GatewayJson.error(status, ""));
        }

        private static CompleteHttpResponse jsonResponse(int status, ByteBuf body) {
            return CompleteHttpResponse.of(status, CompleteHttpResponse.JSON, body);
        }

        @Override
        public boolean isWritable() {
            return exchange.isWritable();
        }
    }

    /** Converts the headers of an HTTP request to gRPC metadata. */
    private static final class GrpcMetadataMapper {
        private static final String METADATA_PREFIX = "grpc-metadata-";
        private static final Pattern NAME = Pattern.compile("(?!grpc-)[0-9a-z_.-]+(?<!-bin)");
        private static final Pattern VALUE = Pattern.compile("[ -~]*");
        private static final String BEARER = "Bearer";

        static Metadata of(HttpServerExchange exchange) {
            RequestHead head = exchange.head();
            Metadata headers = new Metadata();
            head.headersAfter(METADATA_PREFIX).forEach((name, value) -> put(headers, name, value));
            token(head).ifPresent(token -> put(headers, "authorization", token));
            // Marks the call as coming from the gateway, where client certificates don't count.
            put(headers, "grpcgateway-accept", head.header("Accept").orElse("*/*"));
            put(headers, Authenticator.CLIENT_ADDRESS.name(), Authenticator.addressText(exchange.remoteAddress()));
            return headers;
        }

        /** Reads the token. Browsers can't set headers for a WebSocket, except for its sub-protocols. */
        private static Optional<String> token(RequestHead head) {
            return head.header("Authorization")
                    .or(() -> head.header("Sec-WebSocket-Protocol")
                            .filter(protocols -> protocols.startsWith(BEARER + ","))
                            .map(protocols -> BEARER + " "
                                    + protocols.substring(BEARER.length() + 1).strip()));
        }

        private static void put(Metadata headers, String name, String value) {
            if (NAME.matcher(name).matches() && VALUE.matcher(value).matches()) {
                Metadata.Key<String> key = Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
                headers.discardAll(key);
                headers.put(key, value);
            }
        }
    }
}
