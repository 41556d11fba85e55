package dev.pharos.runtime.text;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;

/**
 * Converts between bytes and strings with one character per byte (ISO 8859-1). The tools use such strings for arguments
 * and output, because keys and values may be any bytes, which decoding as UTF-8 would damage.
 */
public final class ByteText {
    private ByteText() {}

    public static String of(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    public static String of(ByteString bytes) {
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }

    /** Converts ordinary text into its UTF-8 bytes. */
    public static String ofUnicode(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    public static ByteString byteString(String text) {
        return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
    }

    /** Decodes UTF-8 into ordinary text. Invalid bytes become the replacement character. */
    public static String toUnicode(String text) {
        return new String(bytes(text), StandardCharsets.UTF_8);
    }
}
