package dev.pharos.server.cluster.peer;

import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.codec.MessageCodec;
import dev.pharos.raft.codec.ProtoReader;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.server.cluster.peer.connection.PeerConnectionContext;
import dev.pharos.server.network.http.BodyAggregator;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.HttpServerExchange;
import java.util.Optional;

/** Receives one Raft message in the body of a POST request. Owned by the event loop of the exchange. */
final class RaftMessageRequest extends BodyAggregator {
    private final HttpServerExchange exchange;
    private final PeerConnectionContext context;
    private final PeerRegistry registry;

    RaftMessageRequest(HttpServerExchange exchange, PeerConnectionContext context, PeerRegistry registry) {
        super(exchange, context.options().limits().maxMessageBytes());
        this.exchange = exchange;
        this.context = context;
        this.registry = registry;
    }

    @Override
    protected void onBody(byte[] body) {
        Optional<RaftMessage> message;
        try {
            message = MessageCodec.read(new ProtoReader(body, 0, body.length));
        } catch (MalformedRecordException malformed) {
            reportFailure(String.valueOf(malformed.getMessage()));
            exchange.respond(CompleteHttpResponse.error(400, "error unmarshalling raft message"));
            return;
        }
        exchange.respond(accept(message, body.length));
    }

    private CompleteHttpResponse accept(Optional<RaftMessage> message, int bytes) {
        if (message.isEmpty() || message.get() instanceof InstallSnapshot) {
            return CompleteHttpResponse.error(500, "error processing raft message");
        }
        Optional<CompleteHttpResponse> rejection =
                PeerMessageFilter.rejection(message.get(), context.self().id(), registry);
        if (rejection.isEmpty()) {
            context.listener().received(registry.reportedId(message.get().from()), bytes);
            context.inbox().receive(message.get());
        }
        return rejection.orElseGet(() -> CompleteHttpResponse.empty(204));
    }

    @Override
    protected void onTooLarge(long atLeastBytes) {
        reportFailure("a message of " + atLeastBytes + " bytes");
        exchange.respond(CompleteHttpResponse.error(413, "error reading raft message: it is too long"));
    }

    private void reportFailure(String reason) {
        context.listener().receiveFailed(PeerRequestHeaders.senderName(exchange.head(), registry), reason);
    }
}
