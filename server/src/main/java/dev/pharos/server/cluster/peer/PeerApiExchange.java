package dev.pharos.server.cluster.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.server.network.http.BodyAggregator;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import io.netty.buffer.Unpooled;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** Shared by the handlers of the peer API: reads request bodies and converts results to HTTP responses. */
final class PeerApiExchange {
    /** Requests contain only an ID or two. */
    static final int MAX_REQUEST_BYTES = 64 * 1024;

    private PeerApiExchange() {}

    /** Responds with the result, or with what {@code refusal} makes of an etcd error. */
    static <T> void respond(
            HttpServerExchange exchange,
            CompletionStage<T> result,
            Function<T, CompleteHttpResponse> response,
            Function<EtcdError, CompleteHttpResponse> onError) {
        result.whenComplete((value, failure) ->
                exchange.respond(failure == null ? response.apply(value) : toErrorResponse(failure, onError)));
    }

    private static CompleteHttpResponse toErrorResponse(
            Throwable failure, Function<EtcdError, CompleteHttpResponse> onError) {
        return etcdErrorOf(failure).map(onError).orElseGet(PeerApiExchange::internalError);
    }

    static CompleteHttpResponse internalError() {
        return CompleteHttpResponse.json(500, "{\"message\":\"Internal Server Error\"}");
    }

    private static Optional<EtcdError> etcdErrorOf(Throwable failure) {
        Throwable cause = CompletionCause.of(failure);
        return cause instanceof RequestRejectedException rejectedException
                ? Optional.of(rejectedException.error())
                : Optional.empty();
    }

    /** Reads a POST request with a protobuf message. */
    static <M> ExchangeListener readMessage(HttpServerExchange exchange, Parser<M> parser, Consumer<M> onMessage) {
        return readRequest(exchange, "POST", body -> {
            try {
                onMessage.accept(parser.parseFrom(body));
            } catch (InvalidProtocolBufferException malformed) {
                exchange.respond(CompleteHttpResponse.error(400, "error unmarshalling request"));
            }
        });
    }

    static CompleteHttpResponse message(Message response) {
        return CompleteHttpResponse.of(200, "application/protobuf", Unpooled.wrappedBuffer(response.toByteArray()));
    }

    /** Reads the whole body, or rejects the request at once if its method is wrong. */
    static ExchangeListener readRequest(HttpServerExchange exchange, String method, Consumer<byte[]> onBody) {
        if (!exchange.head().method().equals(method)) {
            exchange.respond(CompleteHttpResponse.methodNotAllowed(method));
            return ExchangeListener.IGNORING;
        }
        return new BodyAggregator(exchange, MAX_REQUEST_BYTES) {
            @Override
            protected void onBody(byte[] body) {
                onBody.accept(body);
            }

            @Override
            protected void onTooLarge(long atLeastBytes) {
                exchange.respond(CompleteHttpResponse.error(413, "request body too large"));
            }
        };
    }
}
