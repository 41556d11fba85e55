package dev.pharos.raft.storage;

import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.codec.ProtoReader;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.StorageException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a file in order and verifies their checksums. It never allocates more than the size of the file,
 * whatever a length field says. Not thread-safe.
 */
public final class RecordReader {
    /** The result of {@link #next()}. */
    public enum Step {
        RECORD,
        /** The file ends here. */
        END_OF_FILE,
        /** The length field is 0: the following data was never written, or was lost. */
        ZEROS,
        DAMAGED
    }

    /** Whether the checksum at the start of the file must be the one that was reached before. */
    public enum Seed {
        ANY,
        CHAINED
    }

    private static final int WINDOW_BYTES = 1 << 20;
    private static final int MAX_RECORD_BYTES = Integer.MAX_VALUE - 64;
    private static final long LENGTH_MASK = 0x00FF_FFFF_FFFF_FFFFL;

    private static final int TYPE = 1;
    private static final int CRC = 2;
    private static final int DATA = 3;
    private static final ProtoReader NO_DATA = new ProtoReader(new byte[0], 0, 0);

    private final DiskFile file;
    private final long size;
    private final RunningCrc crc;
    private Seed seed;

    private byte[] window = new byte[0];
    private long windowStart;
    private int windowLength;

    private Step stop = Step.RECORD;
    private long start;
    private long end;
    private RecordType type = RecordType.CRC;
    private ProtoReader data = NO_DATA;
    private int validCrc;
    private @Nullable DamagedRecord damage;

    public RecordReader(DiskFile file, int crc, Seed seed) {
        this.file = file;
        this.size = file.size();
        this.crc = new RunningCrc(crc);
        this.validCrc = crc;
        this.seed = seed;
    }

    public Step next() {
        stop = read();
        return stop;
    }

    private Step read() {
        start = end;
        if (start == size) {
            return Step.END_OF_FILE;
        }
        if (size - start < RecordWriter.FRAME_BYTES) {
            return damaged(size + 1, "the length field of a record is truncated");
        }
        int at = load(start, RecordWriter.FRAME_BYTES);
        long field = ByteBuffer.wrap(window).order(ByteOrder.LITTLE_ENDIAN).getLong(at);
        return field == 0 ? Step.ZEROS : frame(field);
    }

    private Step frame(long field) {
        long length = field & LENGTH_MASK;
        int flags = (int) (field >>> 56);
        int padding = (int) (-length & 7);
        if (length == 0 || flags != (padding == 0 ? 0 : 0x80 | padding)) {
            return damaged(start, "invalid record length field: " + Long.toHexString(field));
        }
        long recordEnd = start + RecordWriter.FRAME_BYTES + length + padding;
        if (recordEnd > size) {
            return damaged(recordEnd, "a record of " + length + " bytes extends past the end of the file");
        }
        if (length > MAX_RECORD_BYTES) {
            return damaged(start, "a record of " + length + " bytes exceeds the maximum size");
        }
        try {
            return record(load(start + RecordWriter.FRAME_BYTES, (int) length), (int) length, recordEnd);
        } catch (MalformedRecordException e) {
            return damaged(recordEnd, String.valueOf(e.getMessage()));
        }
    }

    private Step record(int at, int length, long recordEnd) {
        ProtoReader in = new ProtoReader(window, at, length);
        int number = 0;
        int expected = 0;
        ProtoReader content = NO_DATA;
        while (in.next()) {
            switch (in.field()) {
                case TYPE -> number = in.number(RecordType.MAX_NUMBER);
                case CRC -> expected = (int) in.uint64();
                case DATA -> content = in.message();
                default -> in.skip();
            }
        }
        if (number == 0) {
            throw new MalformedRecordException("a record has no type");
        }
        type = RecordType.numbered(number);
        data = content;
        return verify(expected, recordEnd);
    }

    private Step verify(int expected, long recordEnd) {
        if (type == RecordType.CRC && seed == Seed.ANY) {
            crc.startFrom(expected);
        } else {
            crc.update(window, data.position(), data.remaining());
        }
        seed = Seed.CHAINED;
        if (crc.value() != expected) {
            return damaged(
                    recordEnd,
                    "checksum mismatch: computed " + Integer.toHexString(crc.value()) + ", stored "
                            + Integer.toHexString(expected));
        }
        validCrc = expected;
        end = recordEnd;
        return Step.RECORD;
    }

    private Step damaged(long recordEnd, String reason) {
        damage = new DamagedRecord(start, recordEnd, reason);
        return Step.DAMAGED;
    }

    /** Returns the type of the current record. */
    public RecordType type() {
        return type;
    }

    /** Returns the data of the current record. It is valid until {@link #next()}. */
    public ProtoReader data() {
        return data;
    }

    /** Returns where the current record starts, or would start. */
    public long start() {
        return start;
    }

    /** Returns where the last valid record ends. */
    long end() {
        return end;
    }

    /** Returns the checksum up to the last valid record. */
    int crc() {
        return validCrc;
    }

    /** Returns the result of the last {@link #next()}. */
    public Step stop() {
        return stop;
    }

    /** Describes the result of the last {@link #next()} for error messages. */
    public String stopReason() {
        return switch (stop) {
            case RECORD -> "found a valid record";
            case END_OF_FILE -> "unexpected end of file";
            case ZEROS -> "found zeros where a record should start";
            case DAMAGED -> damage().reason();
        };
    }

    /** Returns the damage. Only valid after {@link Step#DAMAGED}. */
    DamagedRecord damage() {
        if (damage == null) {
            throw new IllegalStateException("no damaged record has been read");
        }
        return damage;
    }

    /** Loads {@code count} bytes at {@code offset} into the window, and returns their position in it. */
    private int load(long offset, int count) {
        if (offset < windowStart || offset + count > windowStart + windowLength) {
            int wanted = (int) Math.min(size - offset, Math.max(count, WINDOW_BYTES));
            if (window.length < wanted) {
                window = new byte[wanted];
            }
            windowStart = offset;
            windowLength = file.read(ByteBuffer.wrap(window, 0, wanted), offset);
            if (windowLength < count) {
                throw StorageException.at(
                        file.name(), offset + windowLength, "the file is shorter than its reported size");
            }
        }
        return (int) (offset - windowStart);
    }

    /**
     * Describes why no record could be read at {@code start}. {@code end} is where the record would end according to
     * its frame, possibly after the end of the file. It is equal to {@code start} if the frame is invalid.
     */
    record DamagedRecord(long start, long end, String reason) {}
}
