package dev.pharos.server.api.gateway;

import com.google.protobuf.Message;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.ProtocolUpgrade;
import dev.pharos.server.network.http.RequestHead;
import dev.pharos.server.network.limits.ReceiveBudget;
import io.grpc.MethodDescriptor;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import java.util.stream.Stream;

/** Upgrades a connection to a WebSocket for one gateway call, when the upgrade request has ended. */
// A failed write shows as the end of the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class WebsocketUpgrade implements ExchangeListener, ProtocolUpgrade {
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
        return head.isGet()
                && head.header("Upgrade").filter("websocket"::equalsIgnoreCase).isPresent()
                && head.header("Connection")
                        .filter(values ->
                                Stream.of(values.split(",")).map(String::trim).anyMatch("upgrade"::equalsIgnoreCase))
                        .isPresent();
    }

    /** Whether the request has a key and a supported version; without a key there is no valid response. */
    static boolean isValid(RequestHead head) {
        return head.header("Sec-WebSocket-Key").filter(key -> !key.isBlank()).isPresent()
                && head.header("Sec-WebSocket-Version")
                        .filter(WebSocketVersion.V13.toHttpHeaderValue()::equals)
                        .isPresent();
    }

    @Override
    public void onEnd() {
        exchange.upgrade(this);
    }

    @Override
    public void takeOver(ChannelHandlerContext place, FullHttpRequest request, ReceiveBudget budget) {
        WebSocketGatewayCall call = new WebSocketGatewayCall(settings, method, GrpcMetadataMapper.of(exchange), budget);
        place.pipeline().addAfter(place.name(), null, call);
        new Handshaker(exchange.head().path(), settings.maxTextBytes(), call).handshake(place.channel(), request);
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
                            actualReadableBytes() == 0 ? 0 : internalBuffer().capacity());
                }
            };
        }
    }
}
