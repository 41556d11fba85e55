package dev.pharos.server.api.gateway;

import com.google.protobuf.Message;
import dev.pharos.server.api.gateway.GatewayCall.GatewayResponse;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.wire.internal.GatewayHttpStatus;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends the result of a gateway call as an HTTP response: a JSON object, or one line per message of a stream. */
final class HttpGatewayResponse implements GatewayResponse {
    private static final String GRPC_CONTENT_TYPE = "Grpc-Metadata-Content-Type";

    private final HttpServerExchange exchange;
    private final boolean stream;
    private @Nullable Message single;
    private Runnable onSingleSent = () -> {};

    HttpGatewayResponse(HttpServerExchange exchange, MethodDescriptor<?, ?> method) {
        this.exchange = exchange;
        this.stream = !method.getType().serverSendsOneMessage();
    }

    @Override
    public void send(Message message, Runnable onSent) {
        if (!stream) {
            single = message;
            onSingleSent = onSent;
            return;
        }
        beginStream();
        exchange.write(GatewayJson.result(message).writeByte('\n'));
        onSent.run();
    }

    private void beginStream() {
        if (!exchange.hasBegun()) {
            exchange.startResponse(
                    200, Map.of("Content-Type", CompleteHttpResponse.JSON, GRPC_CONTENT_TYPE, "application/grpc"));
        }
    }

    @Override
    public void refuse(Status status) {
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
            CompleteHttpResponse whole =
                    jsonResponse(200, GatewayJson.message(single)).with(GRPC_CONTENT_TYPE, "application/grpc");
            single = null;
            exchange.respond(whole, onSingleSent);
        } else {
            single = null;
            onSingleSent.run();
            exchange.respond(
                    callError(status.isOk() ? Status.INTERNAL.withDescription("no response") : status, explanation));
        }
    }

    private CompleteHttpResponse callError(Status status, String explanation) {
        ByteBuf body = stream
                ? GatewayJson.streamError(status, explanation).writeByte('\n')
                : GatewayJson.error(status, explanation);
        return callError(status, body);
    }

    /** The response for an error before the call was made. */
    static CompleteHttpResponse errorResponse(int httpStatus, Status status) {
        return jsonResponse(httpStatus, GatewayJson.error(status));
    }

    private static CompleteHttpResponse callError(Status status, ByteBuf body) {
        CompleteHttpResponse httpResponse = jsonResponse(GatewayHttpStatus.of(status.getCode()), body);
        return status.getCode() == Status.Code.UNAUTHENTICATED
                ? httpResponse.with("WWW-Authenticate", GatewayJson.text(status))
                : httpResponse;
    }

    private static CompleteHttpResponse jsonResponse(int status, ByteBuf body) {
        return CompleteHttpResponse.of(status, CompleteHttpResponse.JSON, body);
    }

    @Override
    public boolean isWritable() {
        return exchange.isWritable();
    }
}
