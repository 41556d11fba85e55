package dev.pharos.server.cluster.peer.connection;

import dev.pharos.raft.codec.MessageCodec;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import io.netty.buffer.ByteBuf;
import java.util.Optional;

/**
 * Encodes and decodes the Raft message in front of a snapshot's body. A decoder is owned by the event loop of the
 * request.
 */
public final class SnapshotHeaderCodec {
    private static final String ADVICE =
            "etcd 3.4 and 3.5 send their v2 keys in this frame; increase PHAROS_HEAP to 16 times the frame size";

    private final int maxBytes;

    private final FrameBuffer buffer = new FrameBuffer();
    private boolean inMessage;
    private boolean complete;

    public SnapshotHeaderCodec(int maxBytes) {
        this.maxBytes = maxBytes;
        buffer.expectLong();
    }

    public static void write(InstallSnapshot message, ByteBuf out) {
        new MessageStreamEncoder().writeMessage(message, out);
    }

    /**
     * Consumes the header and leaves the body; returns whether the header is complete.
     *
     * @throws dev.pharos.raft.codec.MalformedRecordException if it is too long for a header
     */
    public boolean decode(ByteBuf in) {
        while (!complete && buffer.fill(in)) {
            if (inMessage) {
                complete = true;
            } else {
                buffer.expect(buffer.readLength(maxBytes, ADVICE));
                inMessage = true;
            }
        }
        return complete;
    }

    /** The memory that an incomplete header uses. */
    public int heldBytes() {
        return buffer.heldBytes();
    }

    /** Whether no byte of the header has arrived yet. */
    public boolean isEmpty() {
        return !inMessage && buffer.isEmpty();
    }

    /**
     * Decodes a complete header; empty if it is a type that members don't send to each other. Can be called once.
     *
     * @throws dev.pharos.raft.codec.MalformedRecordException if the bytes are not a message
     */
    public Optional<RaftMessage> message() {
        Optional<RaftMessage> message = MessageCodec.read(buffer.reader());
        buffer.expect(0);
        return message;
    }
}
