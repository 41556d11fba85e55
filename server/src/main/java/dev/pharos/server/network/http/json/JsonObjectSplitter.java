package dev.pharos.server.network.http.json;

import dev.pharos.server.network.http.json.ProtobufJsonReader.InvalidJsonException;
import dev.pharos.server.network.limits.ReceiveBuffer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Splits a stream of bytes into consecutive JSON objects, with or without white space between them. Owned by its
 * caller, who must limit the input by {@link #bufferedBytes}.
 */
public final class JsonObjectSplitter {
    private static final int FIRST_BYTES = 256;

    /** Larger buffers are released when they are empty. */
    private static final int KEPT_BYTES = 64 * 1024;

    /** The beginning of an incomplete object. */
    private final ReceiveBuffer incomplete = new ReceiveBuffer();

    /** Holds the input that has not been scanned yet, from {@code start} to {@code end}. */
    private byte[] buffer = new byte[FIRST_BYTES];

    private int start;
    private int end;

    private int depth;
    private boolean inString;
    private boolean escaped;

    public void feed(ByteBuf bytes) {
        int added = bytes.readableBytes();
        if (buffer.length - end < added) {
            makeRoom(added);
        }
        bytes.readBytes(buffer, end, added);
        end += added;
    }

    private void makeRoom(int added) {
        int kept = end - start;
        // The spare room keeps the total cost of copying linear.
        int needed = Math.addExact(kept + kept / 2, added);
        byte[] newBuffer = needed > buffer.length ? new byte[Math.max(FIRST_BYTES, needed)] : buffer;
        System.arraycopy(buffer, start, newBuffer, 0, kept);
        buffer = newBuffer;
        start = 0;
        end = kept;
    }

    /** The bytes that were added but not returned yet. */
    public int bufferedBytes() {
        return incomplete.size() + end - start;
    }

    /** The memory in use. */
    public int heldBytes() {
        return incomplete.heldBytes() + buffer.length;
    }

    /** Discards all buffered data. */
    public void clear() {
        incomplete.release();
        releaseInput();
    }

    private void releaseInput() {
        buffer = new byte[0];
        start = 0;
        end = 0;
    }

    /**
     * Returns the next object if it is complete.
     *
     * @throws InvalidJsonException if the input continues with something other than an object; all later calls throw
     *     it, too
     */
    public Optional<String> next() {
        if (depth == 0) {
            skipSpace();
            if (start == end) {
                return Optional.empty();
            }
            if (buffer[start] != '{') {
                throw new InvalidJsonException(
                        "invalid character " + quoted(buffer[start]) + " looking for beginning of object");
            }
        }
        int first = start;
        while (start < end) {
            scan(buffer[start++]);
            if (depth == 0) {
                break;
            }
        }
        incomplete.append(Unpooled.wrappedBuffer(buffer).readerIndex(first), start - first);
        if (start == end && buffer.length > KEPT_BYTES) {
            releaseInput();
        }
        return depth == 0 ? Optional.of(new String(incomplete.take(), StandardCharsets.UTF_8)) : Optional.empty();
    }

    private void scan(byte next) {
        if (escaped) {
            escaped = false;
        } else if (inString) {
            escaped = next == '\\';
            inString = next != '"';
        } else if (next == '"') {
            inString = true;
        } else if (next == '{' || next == '[') {
            depth++;
        } else if (next == '}' || next == ']') {
            depth--;
        }
    }

    private void skipSpace() {
        while (start < end && isSpace(buffer[start])) {
            start++;
        }
    }

    private static boolean isSpace(byte character) {
        return character == ' ' || character == '\n' || character == '\r' || character == '\t';
    }

    private static String quoted(byte character) {
        return character > ' ' ? "'" + (char) character + "'" : String.format("'\\x%02x'", character & 0xff);
    }
}
