package dev.pharos.server.network.http.json;

import dev.pharos.server.network.http.json.ProtobufJsonReader.InvalidJsonException;
import io.netty.buffer.ByteBuf;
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

    private byte[] buffer = new byte[FIRST_BYTES];
    private int start;
    private int end;

    /** Invariant: the bytes between start and this index are scanned and belong to the current object. */
    private int scanned;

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
        int needed = Math.addExact(kept, added);
        byte[] newBuffer = needed > buffer.length / 2 ? new byte[Math.max(FIRST_BYTES, needed + needed / 2)] : buffer;
        System.arraycopy(buffer, start, newBuffer, 0, kept);
        buffer = newBuffer;
        scanned -= start;
        start = 0;
        end = kept;
    }

    /** The bytes that were added but not returned yet. */
    public int bufferedBytes() {
        return end - start;
    }

    /** The memory in use. */
    public int heldBytes() {
        return buffer.length;
    }

    /** Discards all buffered data. */
    public void clear() {
        buffer = new byte[0];
        start = 0;
        end = 0;
        scanned = 0;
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
        while (scanned < end) {
            scan(buffer[scanned++]);
            if (depth == 0) {
                String object = new String(buffer, start, scanned - start, StandardCharsets.UTF_8);
                start = scanned;
                if (start == end && buffer.length > KEPT_BYTES) {
                    clear();
                }
                return Optional.of(object);
            }
        }
        return Optional.empty();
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
        scanned = start;
    }

    private static boolean isSpace(byte character) {
        return character == ' ' || character == '\n' || character == '\r' || character == '\t';
    }

    private static String quoted(byte character) {
        return character > ' ' ? "'" + (char) character + "'" : String.format("'\\x%02x'", character & 0xff);
    }
}
