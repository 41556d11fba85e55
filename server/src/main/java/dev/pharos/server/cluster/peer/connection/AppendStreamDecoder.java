package dev.pharos.server.cluster.peer.connection;

import dev.pharos.raft.codec.EntryCodec;
import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Append;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Decodes the frames of a {@code msgapp} stream. Owned by the event loop of the stream. */
final class AppendStreamDecoder implements FrameDecoder {
    /** The field that is being read. */
    private enum FrameField {
        TYPE,
        MESSAGE_LENGTH,
        MESSAGE,
        COUNT,
        ENTRY_LENGTH,
        ENTRY,
        COMMIT
    }

    /** Memory of an entry in addition to its bytes. */
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    private final long from;
    private final long to;
    private final int maxBytes;
    private final Consumer<RaftMessage> listener;
    private final FrameBuffer buffer = new FrameBuffer();
    private FrameField field = FrameField.TYPE;

    /** The last entry of the previous frame; the encoder tracks it too. */
    private EntryId lastEntry = EntryId.ZERO;

    private List<Entry> entries = List.of();
    private long remainingEntries;
    private long frameBytes;

    AppendStreamDecoder(long from, long to, int maxBytes, Consumer<RaftMessage> listener) {
        this.from = from;
        this.to = to;
        this.maxBytes = maxBytes;
        this.listener = listener;
        expect(FrameField.TYPE, 1);
    }

    @Override
    public void decode(ByteBuf in) {
        while (buffer.fill(in)) {
            switch (field) {
                case TYPE -> readType(buffer.firstByte());
                case MESSAGE_LENGTH -> expect(FrameField.MESSAGE, buffer.readLength(maxBytes));
                case MESSAGE -> readMessage();
                case COUNT -> startEntries(buffer.readLong());
                case ENTRY_LENGTH -> expect(FrameField.ENTRY, entryLength());
                case ENTRY -> addEntry();
                case COMMIT -> finishEntries(buffer.readLong());
            }
        }
    }

    private void expect(FrameField nextField, int bytes) {
        field = nextField;
        buffer.expect(bytes);
    }

    private void readType(int type) {
        switch (type) {
            case AppendStreamEncoder.HEARTBEAT_FRAME -> expect(FrameField.TYPE, 1);
            case AppendStreamEncoder.ENTRIES_FRAME -> expect(FrameField.COUNT, Long.BYTES);
            case AppendStreamEncoder.MESSAGE_FRAME -> expect(FrameField.MESSAGE_LENGTH, Long.BYTES);
            default -> throw new MalformedRecordException("unknown frame type " + type + " on a msgapp stream");
        }
    }

    private void readMessage() {
        MessageStreamDecoder.deliver(buffer.reader(), message -> {
            lastEntry = AppendStreamEncoder.lastEntryOf(message);
            listener.accept(message);
        });
        expect(FrameField.TYPE, 1);
    }

    private void startEntries(long count) {
        if (count < 0 || count > maxBytes) {
            throw new MalformedRecordException("invalid entry count in a frame: " + Long.toUnsignedString(count));
        }
        entries = new ArrayList<>();
        remainingEntries = count;
        frameBytes = 0;
        nextEntry();
    }

    private void nextEntry() {
        expect(remainingEntries == 0 ? FrameField.COMMIT : FrameField.ENTRY_LENGTH, Long.BYTES);
    }

    private int entryLength() {
        if (frameBytes > maxBytes) {
            throw new MalformedRecordException("the entries of a frame exceed the limit of " + maxBytes + " bytes");
        }
        int length = buffer.readLength(maxBytes - frameBytes);
        frameBytes += length + ENTRY_OVERHEAD_BYTES;
        return length;
    }

    private void addEntry() {
        entries.add(EntryCodec.read(buffer.reader()));
        remainingEntries--;
        nextEntry();
    }

    private void finishEntries(long commit) {
        EntryId previous = lastEntry;
        lastEntry = new EntryId(lastEntry.term(), lastEntry.index() + entries.size());
        listener.accept(new Append(new Envelope(from, to, previous.term()), previous, List.copyOf(entries), commit));
        entries = List.of();
        frameBytes = 0;
        expect(FrameField.TYPE, 1);
    }

    @Override
    public long heldBytes() {
        return frameBytes + buffer.heldBytes();
    }
}
