package dev.pharos.server.cluster.peer.connection;

import dev.pharos.raft.codec.MessageCodec;
import dev.pharos.raft.codec.ProtoReader;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.server.cluster.peer.connection.FrameDecoder.DecodedMessageListener;
import io.netty.buffer.ByteBuf;

/** Decodes the frames of a {@code message} stream. Owned by the event loop of the stream. */
final class MessageStreamDecoder implements FrameDecoder {
    private final long maxBytes;
    private final DecodedMessageListener listener;
    private final FrameBuffer buffer = new FrameBuffer();
    private boolean inMessage;

    MessageStreamDecoder(long maxBytes, DecodedMessageListener listener) {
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

    static void deliver(ProtoReader content, DecodedMessageListener listener) {
        MessageCodec.read(content).filter(MessageStreamDecoder::isRaftMessage).ifPresent(listener::onMessage);
    }

    /** A keep-alive frame is a heartbeat without member IDs. */
    private static boolean isRaftMessage(RaftMessage message) {
        return message.from() != 0 || message.to() != 0 || !(message instanceof RaftMessage.Heartbeat);
    }
}
