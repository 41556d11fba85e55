package dev.pharos.server.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;

/** Builds raw bytes for a socket: text, numbers and HTTP/2 frames, including those that no library would send. */
public final class WireBytes {
    public static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    public static final int DATA = 0;
    public static final int HEADERS = 1;
    public static final int PRIORITY = 2;
    public static final int RST_STREAM = 3;
    public static final int SETTINGS = 4;
    public static final int PING = 6;
    public static final int WINDOW_UPDATE = 8;
    public static final int CONTINUATION = 9;
    public static final int END_STREAM = 1;
    public static final int END_HEADERS = 4;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    /** Adds the start of an HTTP/2 connection. */
    public WireBytes http2() {
        return say(PREFACE).frame(SETTINGS, 0, 0, new byte[0]);
    }

    /**
     * Adds the start of an HTTP/2 connection with the largest flow-control windows, so that the server can send
     * everything.
     */
    public WireBytes http2WithoutFlowControl() {
        byte[] window =
                new WireBytes().number(4, 2).number(Integer.MAX_VALUE, 4).bytes();
        return say(PREFACE)
                .frame(SETTINGS, 0, 0, window)
                .frame(
                        WINDOW_UPDATE,
                        0,
                        0,
                        new WireBytes().number(Integer.MAX_VALUE - 65_535, 4).bytes());
    }

    /** Adds the only message of a gRPC call. */
    public WireBytes message(int stream, byte[] message) {
        return frame(
                DATA,
                END_STREAM,
                stream,
                new WireBytes().say(0).number(message.length, 4).say(message).bytes());
    }

    /** Adds the headers of a gRPC call. Messages may follow. */
    public WireBytes call(int stream, String method) {
        return call(stream, method, new WireBytes());
    }

    public WireBytes call(int stream, String method, WireBytes moreHeaders) {
        WireBytes headers = new WireBytes()
                .header(":method", "POST")
                .header(":scheme", "http")
                .header(":path", method)
                .header("te", "trailers")
                .header("content-type", "application/grpc");
        return frame(
                HEADERS, END_HEADERS, stream, headers.say(moreHeaders.bytes()).bytes());
    }

    public WireBytes say(byte[] more) {
        bytes.writeBytes(more);
        return this;
    }

    public WireBytes say(String text) {
        return say(text.getBytes(ISO_8859_1));
    }

    public WireBytes say(int one) {
        bytes.write(one);
        return this;
    }

    public WireBytes number(long number, int size) {
        for (int shift = 8 * (size - 1); shift >= 0; shift -= 8) {
            bytes.write((int) (number >>> shift));
        }
        return this;
    }

    public WireBytes frame(int type, int flags, int stream, byte[] payload) {
        return number(payload.length, 3).say(type).say(flags).number(stream, 4).say(payload);
    }

    /**
     * Adds a literal header without indexing and compression (RFC 7541, 6.2.2). Name and value must be shorter than 127
     * bytes.
     */
    public WireBytes header(String name, String value) {
        return say(0).say(name.length()).say(name).say(value.length()).say(value);
    }

    public byte[] bytes() {
        return bytes.toByteArray();
    }
}
