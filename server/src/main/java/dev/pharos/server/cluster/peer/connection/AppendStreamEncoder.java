package dev.pharos.server.cluster.peer.connection;

import dev.pharos.raft.codec.EntryCodec;
import dev.pharos.raft.codec.ProtoWriter;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Append;
import io.netty.buffer.ByteBuf;
import java.util.List;

/** Encodes the frames of a {@code msgapp} stream. Owned by the event loop of the stream. */
final class AppendStreamEncoder implements FrameEncoder {
    // The first byte of a frame.
    static final int HEARTBEAT_FRAME = 0;
    static final int ENTRIES_FRAME = 1;
    static final int MESSAGE_FRAME = 2;

    private static final int MAX_RETAINED_BYTES = 64 * 1024;

    private final ProtoWriter scratch = new ProtoWriter();
    private final MessageStreamEncoder messageEncoder = new MessageStreamEncoder();

    /** The last entry of the previous frame; the decoder tracks it too. */
    private EntryId lastEntry = EntryId.ZERO;

    @Override
    public void writeMessage(RaftMessage message, ByteBuf out) {
        if (message instanceof Append append && continuesLastFrame(append)) {
            writeEntries(append, out);
            lastEntry = new EntryId(
                    lastEntry.term(), lastEntry.index() + append.entries().size());
        } else {
            out.writeByte(MESSAGE_FRAME);
            messageEncoder.writeMessage(message, out);
            lastEntry = lastEntryOf(message);
        }
    }

    /** Only then can the decoder derive the term and the index from the previous frame. */
    private boolean continuesLastFrame(Append append) {
        return append.previous().equals(lastEntry) && append.term() == lastEntry.term();
    }

    private void writeEntries(Append append, ByteBuf out) {
        out.writeByte(ENTRIES_FRAME);
        out.writeLong(append.entries().size());
        for (Entry entry : append.entries()) {
            scratch.clear(MAX_RETAINED_BYTES);
            EntryCodec.write(entry, scratch);
            out.writeLong(scratch.size());
            out.writeBytes(scratch.array(), 0, scratch.size());
        }
        out.writeLong(append.commit());
    }

    @Override
    public void writeKeepAlive(ByteBuf out) {
        out.writeByte(HEARTBEAT_FRAME);
    }

    /** The last entry after a whole message, for both the encoder and the decoder. */
    static EntryId lastEntryOf(RaftMessage message) {
        if (!(message instanceof Append append)) {
            return new EntryId(message.term(), 0);
        }
        List<Entry> entries = append.entries();
        long index = entries.isEmpty()
                ? append.previous().index()
                : entries.get(entries.size() - 1).index();
        return new EntryId(append.term(), index);
    }
}
