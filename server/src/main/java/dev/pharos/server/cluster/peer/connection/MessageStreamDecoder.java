package dev.pharos.server.cluster.peer.connection;

import dev.pharos.raft.codec.MessageCodec;
import dev.pharos.raft.codec.ProtoReader;
import dev.pharos.raft.model.RaftMessage;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;

/** Decodes the frames of a {@code message} stream. Owned by the event loop of the stream. */
final class MessageStreamDecoder implements FrameDecoder {
    private final long maxBytes;
    private final Consumer<RaftMessage> listener;
    private final FrameBuffer buffer = new FrameBuffer();
    private boolean inMessage;

    MessageStreamDecoder(long maxBytes, Consumer<RaftMessage> listener) {
        this.maxBytes = maxBytes;
        this.listener = listener;
        buffer.expectLong();
    }

    @Override
    public void decode(ByteBuf in) {
        while (buffer.fill(in)) {
            if (inMessage) {
                deliver(buffer.reader(), listener);
                buffer.expectLong();
            } else {
                buffer.expect(buffer.readLength(maxBytes));
            }
            inMessage = !inMessage;
        }
    }

    @Override
    public long heldBytes() {
        return buffer.heldBytes();
    }

    static void deliver(ProtoReader content, Consumer<RaftMessage> listener) {
        MessageCodec.read(content).filter(MessageStreamDecoder::isRaftMessage).ifPresent(listener);
    }

    /** A keep-alive frame is a heartbeat without member IDs. */
    private static boolean isRaftMessage(RaftMessage message) {
        return message.from() != 0 || message.to() != 0 || !(message instanceof RaftMessage.Heartbeat);
    }
}
