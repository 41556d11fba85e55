package dev.pharos.raft.storage;

import dev.pharos.raft.storage.RecordReader.DamagedRecord;
import dev.pharos.raft.storage.disk.DiskFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.OptionalLong;

/**
 * Distinguishes a write that was torn by a power failure from later corruption. New segments contain zeros, a batch is
 * written after the last record, and a disk writes each sector completely or not at all. So if a part of an unfinished
 * batch is missing, there are zeros from where the batch enters the sector to the end of the sector. A damaged record
 * with such a hole is torn. All other damage is corruption, and truncating the log there would silently lose data that
 * was acknowledged.
 *
 * <p>This follows the rule of etcd, which looks for zeros in pieces of 512 bytes of the record's data, with intentional
 * differences. To avoid mistaking a few flipped bits for a torn write, the hole must reach to the end of its piece even
 * if the record ends earlier, the frame must agree with the header after it as far as that can be checked, and
 * {@link #hasLaterBatch} must find no later batch. To recognize sectors of which only half was written, the pieces are
 * half a sector long.
 */
final class TornWriteDetector {
    /** Half a sector of 512 bytes. */
    private static final int PIECE_BYTES = 256;

    /** Frame, type, checksum, and the tag and length of the data, with their maximum sizes. */
    private static final int MAX_HEADER_BYTES = RecordWriter.FRAME_BYTES + 2 + 6 + 6;

    private static final long LENGTH_MASK = 0x00FF_FFFF_FFFF_FFFFL;
    private static final int TYPE_TAG = 0x08;

    private final DiskFile file;
    private final long size;
    private final byte[] piece = new byte[PIECE_BYTES];
    private final ByteBuffer head =
            ByteBuffer.allocate(RecordWriter.FRAME_BYTES + 2).order(ByteOrder.LITTLE_ENDIAN);

    TornWriteDetector(DiskFile file) {
        this.file = file;
        this.size = file.size();
    }

    /** Returns whether a power failure can have caused the damage. */
    boolean explains(DamagedRecord damage) {
        if (damage.end() == damage.start() || headerDisagrees(damage)) {
            return false;
        }
        if (damage.end() > size) {
            return true;
        }
        return hasHole(damage) && !hasLaterBatch(damage.start());
    }

    private boolean hasHole(DamagedRecord damage) {
        for (long at = damage.start(); at < damage.end(); at = pieceEnd(at)) {
            if (isHole(at)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the log can end at {@code offset}, where a length field of 0 was found. */
    boolean explainsZerosAt(long offset) {
        if (!isHole(offset)) {
            return false;
        }
        // A hole of only eight bytes may also be a length field that flipped bits have turned into 0.
        boolean onlyLength = pieceEnd(offset) == offset + RecordWriter.FRAME_BYTES;
        OptionalLong next = onlyLength ? endByHeader(offset) : OptionalLong.empty();
        return next.isEmpty() || !hasLaterBatch(next.getAsLong());
    }

    private boolean isHole(long from) {
        int length = read(from, (int) (pieceEnd(from) - from));
        for (int i = 0; i < length; i++) {
            if (piece[i] != 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether the frame and the header were both written but contradict each other. They were both written if
     * they are in the same piece, or if the next piece isn't missing. Both etcd and this library write only the type,
     * checksum and data, in this order.
     */
    private boolean headerDisagrees(DamagedRecord damage) {
        long from = damage.start();
        if (from + MAX_HEADER_BYTES > size) {
            return false;
        }
        if (from + MAX_HEADER_BYTES > pieceEnd(from) && isHole(pieceEnd(from))) {
            return false;
        }
        OptionalLong end = endByHeader(from);
        return end.isEmpty() || end.getAsLong() != damage.end();
    }

    /**
     * Returns where the record ends according to the header after its frame, including padding. Empty if the header is
     * invalid.
     */
    private OptionalLong endByHeader(long from) {
        if (from + MAX_HEADER_BYTES > size) {
            return OptionalLong.empty();
        }
        read(from, MAX_HEADER_BYTES);
        int at = RecordWriter.FRAME_BYTES;
        if (piece[at] != TYPE_TAG
                || piece[at + 1] < 1
                || piece[at + 1] > RecordType.MAX_NUMBER
                || piece[at + 2] != 0x10) {
            return OptionalLong.empty();
        }
        at = varintEnd(at + 3);
        if (piece[at] != 0x1A) {
            return OptionalLong.empty();
        }
        int lengthAt = at + 1;
        at = varintEnd(lengthAt);
        long recordEnd = from + at + varint(lengthAt, at);
        return OptionalLong.of((recordEnd + 7) & ~7L);
    }

    private int varintEnd(int from) {
        int at = from;
        while (piece[at] < 0 && at < from + 4) {
            at++;
        }
        return at + 1;
    }

    private long varint(int from, int to) {
        long value = 0;
        for (int at = to - 1; at >= from; at--) {
            value = value << 7 | (piece[at] & 0x7F);
        }
        return value;
    }

    private int read(long from, int count) {
        return file.read(ByteBuffer.wrap(piece, 0, (int) Math.min(count, size - from)), from);
    }

    private static long pieceEnd(long at) {
        return (at / PIECE_BYTES + 1) * PIECE_BYTES;
    }

    /**
     * Returns whether a later batch begins after the record at {@code start}, using only the frames to find the
     * records. A batch consists of entries and markers, followed by at most one hard state, and is synced before
     * anything else is written. So if there are records after a hard state that follows an entry or marker, everything
     * up to that hard state had been synced, and a power failure can't have damaged it.
     */
    private boolean hasLaterBatch(long start) {
        boolean inSyncedBatch = false;
        boolean batchEnded = false;
        long at = start;
        while (readHead(at)) {
            int type = head.get(RecordWriter.FRAME_BYTES) == TYPE_TAG ? head.get(RecordWriter.FRAME_BYTES + 1) : 0;
            if (batchEnded && type > 0) {
                return true;
            }
            inSyncedBatch |= type == RecordType.ENTRY.number() || type == RecordType.MARKER.number();
            batchEnded |= inSyncedBatch && type == RecordType.HARD_STATE.number();
            at = recordEnd(at);
        }
        return false;
    }

    private boolean readHead(long at) {
        if (size - at < head.capacity()) {
            return false;
        }
        file.read(head.clear(), at);
        return head.getLong(0) != 0 && recordEnd(at) <= size;
    }

    private long recordEnd(long at) {
        long end = at + RecordWriter.FRAME_BYTES + (head.getLong(0) & LENGTH_MASK);
        return (end + 7) & ~7L;
    }
}
