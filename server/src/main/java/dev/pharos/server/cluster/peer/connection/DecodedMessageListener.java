package dev.pharos.server.cluster.peer.connection;

import dev.pharos.raft.model.RaftMessage;

/** Receives the Raft messages that a decoder reads. */
@FunctionalInterface
public interface DecodedMessageListener {
    void onMessage(RaftMessage message);
}
