package dev.pharos.server.cluster.peer.connection;

import io.netty.buffer.ByteBuf;

/** Decodes the frames of one stream. Owned by its event loop. */
interface FrameDecoder {
    /**
     * Decodes all available bytes; frames may be split anywhere.
     *
     * @throws dev.pharos.raft.codec.MalformedRecordException if a frame is invalid or too long; the stream must be
     *     closed then
     */
    void decode(ByteBuf in);

    /** The memory that an incomplete frame takes. */
    long heldBytes();
}
