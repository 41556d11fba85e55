package dev.pharos.raft.codec;

import dev.pharos.raft.model.Payload;
import java.util.Arrays;

/**
 * Reads the fields of a protobuf message without copying it. After {@link #next()} has returned true, call exactly one
 * of the value methods or {@link #skip()}. Not thread-safe.
 */
public final class ProtoReader {
    private final byte[] bytes;
    private final int end;
    private int position;
    private int field;
    private int wireType;

    public ProtoReader(byte[] bytes, int from, int length) {
        if (from < 0 || length < 0 || length > bytes.length - from) {
            throw new IndexOutOfBoundsException(
                    "offset " + from + " and length " + length + " are out of bounds for " + bytes.length + " bytes");
        }
        this.bytes = bytes;
        this.position = from;
        this.end = from + length;
    }

    public ProtoReader(Payload payload) {
        this(payload.array(), 0, payload.size());
    }

    /** Moves to the next field. Returns false at the end of the message. */
    public boolean next() {
        if (position == end) {
            return false;
        }
        long key = varint();
        wireType = (int) (key & 7);
        long number = key >>> 3;
        if (number == 0 || number > 0x1FFF_FFFF) {
            throw malformed("invalid field number " + Long.toUnsignedString(number));
        }
        field = (int) number;
        return true;
    }

    public int field() {
        return field;
    }

    /** Returns whether the current field is length-delimited: a string, bytes, a message or packed numbers. */
    boolean isBytes() {
        return wireType == ProtoWriter.BYTES;
    }

    public long uint64() {
        expect(ProtoWriter.VARINT);
        return varint();
    }

    boolean bool() {
        return uint64() != 0;
    }

    /** Returns the number of an enum constant, which must be in {@code 0..max}. */
    public int number(int max) {
        long value = uint64();
        if (value < 0 || value > max) {
            throw malformed("value " + value + " of field " + field + " is not between 0 and " + max);
        }
        return (int) value;
    }

    Payload payload() {
        int length = length();
        position += length;
        return Payload.wrap(Arrays.copyOfRange(bytes, position - length, position));
    }

    /** Returns a reader for the content of the field. It shares the bytes. */
    public ProtoReader message() {
        int length = length();
        position += length;
        return new ProtoReader(bytes, position - length, length);
    }

    public void skip() {
        switch (wireType) {
            case ProtoWriter.VARINT -> varint();
            case ProtoWriter.FIXED64 -> advance(8);
            case ProtoWriter.BYTES -> advance(length());
            case ProtoWriter.FIXED32 -> advance(4);
            default -> throw malformed("unsupported wire type " + wireType + " in field " + field);
        }
    }

    /** Returns the current position in the array. */
    public int position() {
        return position;
    }

    public int remaining() {
        return end - position;
    }

    long varint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            if (position == end) {
                throw malformed("a varint is truncated");
            }
            byte b = bytes[position++];
            value |= (long) (b & 0x7F) << shift;
            if (b >= 0) {
                return value;
            }
        }
        throw malformed("a varint is longer than 10 bytes");
    }

    private int length() {
        expect(ProtoWriter.BYTES);
        long length = varint();
        if (length < 0 || length > end - position) {
            throw malformed("field " + field + " has a length of " + Long.toUnsignedString(length) + " bytes, but only "
                    + (end - position) + " bytes remain");
        }
        return (int) length;
    }

    private void advance(int count) {
        if (count > end - position) {
            throw malformed("field " + field + " is truncated");
        }
        position += count;
    }

    private void expect(int kind) {
        if (wireType != kind) {
            throw malformed("field " + field + " has wire type " + wireType + ", expected " + kind);
        }
    }

    private MalformedRecordException malformed(String reason) {
        return new MalformedRecordException(reason + " (at byte " + position + " of " + end + ")");
    }
}
