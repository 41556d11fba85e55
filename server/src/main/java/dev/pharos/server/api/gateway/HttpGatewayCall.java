package dev.pharos.server.api.gateway;

import com.google.protobuf.Message;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.wire.internal.GrpcRefusal;
import io.grpc.MethodDescriptor;
import io.netty.buffer.ByteBuf;

/** A gateway call whose requests are the body of an HTTP request. Owned by the event loop of the exchange. */
final class HttpGatewayCall implements ExchangeListener {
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
            call.refuse(GrpcRefusal.messageTooLarge(waiting, settings.maxMessageBytes()));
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
