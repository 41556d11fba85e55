package dev.pharos.server.api.gateway;

import com.google.protobuf.Message;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHead;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Optional;
import java.util.Set;

/** etcd's JSON gateway: handles requests under {@code /v3/} by calling gRPC methods over a channel. Thread-safe. */
public final class JsonGateway {

    private static final Status NOT_FOUND = Status.NOT_FOUND.withDescription("Not Found");
    private static final Status WRONG_METHOD = Status.UNIMPLEMENTED.withDescription("Method Not Allowed");

    private final Channel channel;
    private final int maxMessageBytes;
    private final int maxOperations;
    private final ResponseMemoryLimiter responseMemory;

    /**
     * Creates a gateway to the services behind this channel.
     *
     * @param maxMessageBytes size limit of a request in protobuf, the same as on the gRPC port
     * @param maxOperations maximum number of operations in one branch of a transaction
     * @param responseMemory memory for single responses; those of streams are sent one after the other
     */
    public JsonGateway(Channel channel, int maxMessageBytes, int maxOperations, ResponseMemoryLimiter responseMemory) {
        this.responseMemory = responseMemory;
        this.maxOperations = maxOperations;
        this.channel = channel;
        this.maxMessageBytes = maxMessageBytes;
    }

    /** The paths of all methods. */
    public static Set<String> paths() {
        return GatewayRoutes.paths();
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
            exchange.respond(HttpGatewayResponse.errorResponse(404, NOT_FOUND));
            return ExchangeListener.IGNORING;
        }
        GatewayCall.Settings settings =
                new GatewayCall.Settings(channel, exchange.executor(), maxMessageBytes, maxOperations, responseMemory);
        if (WebsocketUpgrade.isRequested(head) && !WebsocketUpgrade.isValid(head)) {
            exchange.respond(CompleteHttpResponse.error(400, "Bad Request").with("Sec-WebSocket-Version", "13"));
            return ExchangeListener.IGNORING;
        }
        if (WebsocketUpgrade.isRequested(head)) {
            return new WebsocketUpgrade(exchange, settings, method.get());
        }
        if (!head.method().equals("POST")) {
            exchange.respond(HttpGatewayResponse.errorResponse(501, WRONG_METHOD));
            return ExchangeListener.IGNORING;
        }
        return new HttpGatewayCall(exchange, settings, method.get());
    }
}
