package dev.pharos.server.network.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Arrays;

/**
 * The headers of a response, in the order in which they were first set. Netty's headers hash and validate each
 * character of them, which took a tenth of the time of a short request. Owned by the event loop of the connection.
 */
final class ResponseHeaders {
    private static final int USUAL_HEADERS = 12;
    private static final String OK_LINE = statusLine(HttpResponseStatus.OK);

    /** Each name is followed by its value. */
    private String[] fields = new String[2 * USUAL_HEADERS];

    private int size;

    /**
     * Adds a header, or replaces its value. The name is not checked, so it must not come from a client.
     *
     * @throws IllegalArgumentException if the value has a line break, with which a client could forge headers or
     *     responses, or a character that becomes one when it is cut to a byte
     */
    void set(String name, String value) {
        if (!isOneLine(value)) {
            throw new IllegalArgumentException("a header of an HTTP response must not contain a line break");
        }
        for (int i = 0; i < size; i += 2) {
            if (fields[i].equalsIgnoreCase(name)) {
                fields[i + 1] = value;
                return;
            }
        }
        if (size == fields.length) {
            fields = Arrays.copyOf(fields, 2 * size);
        }
        fields[size++] = name;
        fields[size++] = value;
    }

    private static boolean isOneLine(String value) {
        for (int i = 0; i < value.length(); i++) {
            byte sent = (byte) value.charAt(i);
            if (sent == '\n' || sent == '\r') {
                return false;
            }
        }
        return true;
    }

    void copyTo(HttpHeaders headers) {
        for (int i = 0; i < size; i += 2) {
            headers.add(fields[i], fields[i + 1]);
        }
    }

    /** Returns the status line, the headers and the empty line after them. */
    byte[] encode(HttpResponseStatus status) {
        String statusLine = status.equals(HttpResponseStatus.OK) ? OK_LINE : statusLine(status);
        int length = statusLine.length() + 4;
        for (int i = 0; i < size; i++) {
            length += fields[i].length() + 2;
        }
        byte[] head = new byte[length];
        int at = put(head, 0, statusLine, '\r', '\n');
        for (int i = 0; i < size; i += 2) {
            at = put(head, at, fields[i], ':', ' ');
            at = put(head, at, fields[i + 1], '\r', '\n');
        }
        put(head, at, "", '\r', '\n');
        return head;
    }

    private static String statusLine(HttpResponseStatus status) {
        return "HTTP/1.1 " + status.code() + " " + status.reasonPhrase();
    }

    /** Writes a text and the two characters that end it. Returns the position after them. */
    // The method is deprecated because it ignores charsets, which makes it a plain copy for ISO 8859-1.
    @SuppressWarnings("deprecation")
    private static int put(byte[] head, int at, String text, char first, char second) {
        int end = at + text.length();
        text.getBytes(0, text.length(), head, at);
        head[end] = (byte) first;
        head[end + 1] = (byte) second;
        return end + 2;
    }
}
