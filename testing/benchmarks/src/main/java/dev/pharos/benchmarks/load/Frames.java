package dev.pharos.benchmarks.load;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Encodes HTTP/2 frames, as far as a client with small requests needs them. Headers are never indexed. */
final class Frames {
    static final int HEADER_BYTES = 9;
    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int RST_STREAM = 3;
    static final int SETTINGS = 4;
    static final int PING = 6;
    static final int GOAWAY = 7;
    static final int END_STREAM = 1;
    static final int ACK = 1;

    private static final int END_HEADERS = 4;
    private static final int WINDOW_UPDATE = 8;
    private static final int INITIAL_WINDOW = 4;
    private static final int WINDOW_BYTES = 1 << 30;
    private static final int POST = 0x83;
    private static final int HTTP = 0x86;
    private static final int PATH = 0x04;
    private static final int AUTHORITY = 0x01;
    private static final byte[] CONTENT_TYPE = {0x0f, 0x10};
    private static final int NEW_NAME = 0;

    private Frames() {}

    /**
     * The first bytes of a client: the connection preface, settings and flow-control windows that don't limit the
     * server.
     */
    static byte[] opening() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        byte[] settings = ByteBuffer.allocate(Short.BYTES + Integer.BYTES)
                .putShort((short) INITIAL_WINDOW)
                .putInt(WINDOW_BYTES)
                .array();
        out.writeBytes(frame(SETTINGS, 0, 0, settings));
        byte[] window = ByteBuffer.allocate(Integer.BYTES).putInt(WINDOW_BYTES).array();
        out.writeBytes(frame(WINDOW_UPDATE, 0, 0, window));
        return out.toByteArray();
    }

    /** The start of a gRPC call. */
    static byte[] headers(int stream, String method, String authority, Map<String, String> metadata) {
        ByteArrayOutputStream headers = new ByteArrayOutputStream();
        headers.write(POST);
        headers.write(HTTP);
        headers.write(PATH);
        string(headers, "/" + method);
        headers.write(AUTHORITY);
        string(headers, authority);
        headers.writeBytes(CONTENT_TYPE);
        string(headers, "application/grpc");
        headers.write(NEW_NAME);
        string(headers, "te");
        string(headers, "trailers");
        metadata.forEach((name, value) -> {
            headers.write(NEW_NAME);
            string(headers, name);
            string(headers, value);
        });
        return frame(HEADERS, END_HEADERS, stream, headers.toByteArray());
    }

    /** A message that fits into one frame. */
    static byte[] message(int stream, byte[] message, int flags) {
        byte[] framed = ByteBuffer.allocate(1 + Integer.BYTES + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
        return frame(DATA, flags, stream, framed);
    }

    static byte[] frame(int type, int flags, int stream, byte[] payload) {
        return ByteBuffer.allocate(HEADER_BYTES + payload.length)
                .put((byte) (payload.length >> 16))
                .putShort((short) payload.length)
                .put((byte) type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .array();
    }

    /** All strings are shorter than 127 bytes, so the length takes one byte. They are not Huffman-coded. */
    private static void string(ByteArrayOutputStream out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        out.write(bytes.length);
        out.writeBytes(bytes);
    }
}
