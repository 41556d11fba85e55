package dev.pharos.server.cluster.peer;

import dev.pharos.raft.model.RaftMessage;
import dev.pharos.server.network.http.CompleteHttpResponse;
import java.util.Optional;

/** Rejects received messages that must not reach the Raft node. */
final class PeerMessageFilter {
    private PeerMessageFilter() {}

    /** Returns the response to a rejected message; empty if the message is accepted. */
    static Optional<CompleteHttpResponse> rejection(RaftMessage message, long self, PeerRegistry registry) {
        if (registry.isRemoved(message.from())) {
            return Optional.of(
                    CompleteHttpResponse.json(403, "{\"message\":\"cannot process message from removed member\"}"));
        }
        return message.to() == self
                ? Optional.empty()
                : Optional.of(CompleteHttpResponse.error(500, "error processing raft message"));
    }
}
