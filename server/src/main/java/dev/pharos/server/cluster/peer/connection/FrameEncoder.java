package dev.pharos.server.cluster.peer.connection;

import dev.pharos.raft.model.RaftMessage;
import io.netty.buffer.ByteBuf;

/** Encodes the frames of one stream. Owned by its event loop. */
public interface FrameEncoder {
    void writeMessage(RaftMessage message, ByteBuf out);

    /** Writes a keep-alive frame, which is not a Raft message. */
    void writeKeepAlive(ByteBuf out);
}
