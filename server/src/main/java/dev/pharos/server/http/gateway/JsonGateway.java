package dev.pharos.server.http.gateway;

import com.google.protobuf.Message;
import dev.pharos.server.http.exchange.CompleteHttpResponse;
import dev.pharos.server.http.exchange.ExchangeListener;
import dev.pharos.server.http.exchange.HttpServerExchange;
import dev.pharos.server.http.exchange.RequestHead;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** etcd's JSON gateway: handles requests under {@code /v3/} by calling gRPC methods over a channel. Thread-safe. */
public final class JsonGateway {
    /** Carries the client's address. The gateway always overwrites it; on other calls it must not be trusted. */
    public static final Metadata.Key<String> CLIENT_ADDRESS =
            Metadata.Key.of("pharos-client-address", Metadata.ASCII_STRING_MARSHALLER);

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

    /** Returns the IP address of a client, or {@code local} if it has none. */
    public static String addressText(@Nullable SocketAddress remote) {
        return remote instanceof InetSocketAddress tcp ? NetUtil.toAddressString(tcp.getAddress()) : "local";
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
