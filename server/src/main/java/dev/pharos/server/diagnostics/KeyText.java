package dev.pharos.server.diagnostics;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.wire.value.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keys as text, without loss. UTF-8 stays as it is; {@code %}, control characters and all other bytes are written as
 * {@code %XX}.
 */
public final class KeyText {
    private static final Pattern ESCAPE = Pattern.compile("%(\\p{XDigit}{2})");
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private KeyText() {}

    public static String encode(Bytes key) {
        StringBuilder text = new StringBuilder(key.length());
        ByteBuffer bytes = ByteBuffer.wrap(key.toByteArray());
        CharBuffer chars = CharBuffer.allocate(key.length());
        CharsetDecoder decoder = UTF_8.newDecoder();
        while (bytes.hasRemaining()) {
            CoderResult result = decoder.decode(bytes, chars.clear(), true);
            chars.flip().chars().forEach(next -> {
                if (next == '%' || next < ' ' || next == 0x7f) {
                    text.append('%').append(HEX.toHexDigits((byte) next));
                } else {
                    text.append((char) next);
                }
            });
            if (result.isError()) {
                text.append('%').append(HEX.toHexDigits(bytes.get()));
            }
        }
        return text.toString();
    }

    /** A {@code %} without two hexadecimal digits stands for itself. */
    public static Bytes decode(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Matcher escape = ESCAPE.matcher(text);
        int position = 0;
        while (escape.find()) {
            bytes.writeBytes(text.substring(position, escape.start()).getBytes(UTF_8));
            bytes.write(HexFormat.fromHexDigits(escape.group(1)));
            position = escape.end();
        }
        bytes.writeBytes(text.substring(position).getBytes(UTF_8));
        return Bytes.wrapUnsafe(bytes.toByteArray());
    }
}
