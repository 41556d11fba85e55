package dev.pharos.server.cluster.peer.connection;

import dev.pharos.raft.codec.MessageCodec;
import dev.pharos.raft.codec.ProtoWriter;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Heartbeat;
import io.netty.buffer.ByteBuf;

/** Encodes the frames of a {@code message} stream. Owned by the event loop of the stream. */
final class MessageStreamEncoder implements FrameEncoder {
    private static final int MAX_RETAINED_BYTES = 64 * 1024;
    private static final RaftMessage KEEP_ALIVE = new Heartbeat(new Envelope(0, 0, 0), 0, Payload.EMPTY);

    private final ProtoWriter scratch = new ProtoWriter();

    @Override
    public void writeMessage(RaftMessage message, ByteBuf out) {
        scratch.clear(MAX_RETAINED_BYTES);
        MessageCodec.write(message, scratch);
        out.writeLong(scratch.size());
        out.writeBytes(scratch.array(), 0, scratch.size());
    }

    @Override
    public void writeKeepAlive(ByteBuf out) {
        writeMessage(KEEP_ALIVE, out);
    }
}
