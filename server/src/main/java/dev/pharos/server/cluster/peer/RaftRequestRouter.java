package dev.pharos.server.cluster.peer;

import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.codec.MessageCodec;
import dev.pharos.raft.codec.ProtoReader;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.server.cluster.peer.connection.LocalMember;
import dev.pharos.server.cluster.peer.connection.PeerConnectionContext;
import dev.pharos.server.cluster.peer.connection.PeerConnections;
import dev.pharos.server.cluster.peer.connection.StreamType;
import dev.pharos.server.network.http.BodyAggregator;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Routes HTTP requests for {@code /raft} and the paths below it. Called on event loops. */
final class RaftRequestRouter implements RequestHandler {
    private final PeerConnectionContext context;
    private final PeerRegistry registry;
    private final SnapshotReceiver snapshotReceiver;

    RaftRequestRouter(PeerConnectionContext context, PeerRegistry registry, SnapshotReceiver snapshotReceiver) {
        this.context = context;
        this.registry = registry;

        this.snapshotReceiver = snapshotReceiver;
    }

    @Override
    public ExchangeListener handle(HttpServerExchange exchange) {
        String path = exchange.head().path();
        if (path.startsWith(StreamType.PATH)) {
            return stream(exchange, path.substring(StreamType.PATH.length()));
        }
        return switch (path) {
            case "/raft" -> readPost(exchange, () -> new RaftMessageRequest(exchange));
            case "/raft/snapshot" -> readPost(exchange, () -> snapshotReceiver.begin(exchange));
            case "/raft/probing" -> respondToProbe(exchange);
            default -> exchange.respondAndIgnoreBody(CompleteHttpResponse.notFound());
        };
    }

    private static ExchangeListener respondToProbe(HttpServerExchange exchange) {
        return exchange.respondAndIgnoreBody(CompleteHttpResponse.of(
                200, CompleteHttpResponse.TEXT, "{\"OK\":true,\"Now\":\"" + Instant.now() + "\"}\n"));
    }

    private ExchangeListener readPost(HttpServerExchange exchange, Supplier<ExchangeListener> bodyReader) {
        if (!exchange.head().method().equals("POST")) {
            return exchange.respondAndIgnoreBody(CompleteHttpResponse.methodNotAllowed("POST"));
        }
        exchange.addHeader(LocalMember.CLUSTER, Long.toHexString(context.self().clusterId()));
        Optional<String> rejection = PeerRequestHeaders.rejection(exchange.head(), context.self());
        if (rejection.isPresent()) {
            return exchange.respondAndIgnoreBody(CompleteHttpResponse.error(412, rejection.get()));
        }
        PeerRequestHeaders.sender(exchange.head())
                .ifPresent(sender -> registry.addUnknownPeer(sender, PeerRequestHeaders.peerUrls(exchange.head())));
        if (!context.inbox().isAttached()) {
            return exchange.respondAndIgnoreBody(CompleteHttpResponse.error(503, "the member is starting"));
        }
        return bodyReader.get();
    }

    private ExchangeListener stream(HttpServerExchange exchange, String typeAndReceiver) {
        if (!exchange.head().isGet()) {
            return exchange.respondAndIgnoreBody(CompleteHttpResponse.methodNotAllowed("GET"));
        }
        exchange.addHeader(LocalMember.VERSION, context.self().serverVersion());
        exchange.addHeader(LocalMember.CLUSTER, Long.toHexString(context.self().clusterId()));
        Optional<String> rejection = PeerRequestHeaders.rejection(exchange.head(), context.self());
        if (rejection.isPresent()) {
            return exchange.respondAndIgnoreBody(CompleteHttpResponse.error(412, rejection.get()));
        }
        int slash = typeAndReceiver.indexOf('/');
        Optional<StreamType> type =
                StreamType.ofPathName(slash < 0 ? typeAndReceiver : typeAndReceiver.substring(0, slash));
        if (slash < 0 || type.isEmpty()) {
            return exchange.respondAndIgnoreBody(CompleteHttpResponse.error(404, "invalid path"));
        }
        Optional<Long> receiver = PeerRequestHeaders.memberId(typeAndReceiver.substring(slash + 1));
        return receiver.isEmpty()
                ? exchange.respondAndIgnoreBody(CompleteHttpResponse.error(404, "invalid from"))
                : openStream(exchange, type.get(), receiver.get());
    }

    private ExchangeListener openStream(HttpServerExchange exchange, StreamType type, long receiver) {
        if (registry.isRemoved(receiver)) {
            return exchange.respondAndIgnoreBody(CompleteHttpResponse.error(410, "removed member"));
        }
        Optional<PeerConnections> peer = registry.member(receiver);
        if (peer.isEmpty()) {
            registry.addUnknownPeer(receiver, PeerRequestHeaders.peerUrls(exchange.head()));
            return exchange.respondAndIgnoreBody(CompleteHttpResponse.error(404, "error sender not found"));
        }
        String addressee = exchange.head().header(LocalMember.TO).orElse("");
        if (!addressee.equals(Long.toHexString(context.self().id()))) {
            return exchange.respondAndIgnoreBody(CompleteHttpResponse.error(412, "to field mismatch"));
        }
        peer.get().setLacksV2(PeerRequestHeaders.lacksV2(exchange.head()));
        context.listener()
                .limitsAnnounced(
                        receiver, exchange.head().header(LocalMember.LIMITS).orElse(""));

        // Accept the stream first, so that it exists when the peer sees the response.
        ExchangeListener stream = peer.get().accept(type, exchange);
        exchange.startResponse(200, Map.of());
        return stream;
    }

    /** Receives one Raft message in the body of a POST request. Owned by the event loop of the exchange. */
    private final class RaftMessageRequest extends BodyAggregator {
        private final HttpServerExchange exchange;

        RaftMessageRequest(HttpServerExchange exchange) {
            super(exchange, context.options().limits().maxMessageBytes());
            this.exchange = exchange;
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
            Optional<CompleteHttpResponse> rejection = registry.rejection(message.get());
            if (rejection.isEmpty()) {
                context.listener().received(registry.reportedId(message.get().from()), bytes);
                context.inbox().receive(message.get());
            }
            return rejection.orElseGet(() -> CompleteHttpResponse.empty(204));
        }

        @Override
        protected void onTooLarge(long atLeastBytes) {
            reportFailure("the message is too large: at least " + atLeastBytes + " bytes");
            exchange.respond(CompleteHttpResponse.error(413, "error reading raft message: the message is too large"));
        }

        private void reportFailure(String reason) {
            context.listener().receiveFailed(PeerRequestHeaders.senderName(exchange.head(), registry), reason);
        }
    }
}
