package dev.pharos.runtime.text;

import dev.pharos.wire.internal.GoDuration;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.Map;

/**
 * Writes JSON text without whitespace, for output whose bytes must match etcd's. Use {@link JsonBuilder} for other
 * output. Not thread-safe.
 */
public final class JsonText {
    private final StringBuilder text;
    private final JsonEscaping escaping;
    private final boolean isByteText;

    /** Whether a comma is due before the next member or element. */
    private boolean needsComma;

    /** Creates a writer that takes and returns {@link ByteText}, and escapes like Go's {@code encoding/json}. */
    public JsonText() {
        this(new StringBuilder(), JsonEscaping.GO, true);
    }

    private JsonText(StringBuilder text, JsonEscaping escaping, boolean isByteText) {
        this.text = text;
        this.escaping = escaping;
        this.isByteText = isByteText;
    }

    /** Returns a writer that takes ordinary text, and appends it to a line of the server's log. */
    public static JsonText forServerLog(StringBuilder line) {
        return new JsonText(line, JsonEscaping.SERVER_LOG, false);
    }

    public JsonText open(char bracket) {
        separate();
        text.append(bracket);
        needsComma = false;
        return this;
    }

    public JsonText close(char bracket) {
        text.append(bracket);
        needsComma = true;
        return this;
    }

    /** Writes the name of a member; its value comes next. */
    public JsonText name(String name) {
        separate();
        quote(name);
        text.append(':');
        needsComma = false;
        return this;
    }

    public JsonText number(long value) {
        return literal(Long.toString(value));
    }

    public JsonText unsigned(long value) {
        return literal(Long.toUnsignedString(value));
    }

    public JsonText bool(boolean value) {
        return literal(value ? "true" : "false");
    }

    public JsonText nullValue() {
        return literal("null");
    }

    public JsonText string(String value) {
        separate();
        quote(value);
        needsComma = true;
        return this;
    }

    public JsonText base64(byte[] value) {
        return literal('"' + Base64.getEncoder().encodeToString(value) + '"');
    }

    /**
     * Writes a boolean, number, duration, collection or map, the message of a throwable, or the text of any other
     * object.
     */
    public JsonText value(Object value) {
        if (value instanceof Boolean || (value instanceof Number number && Double.isFinite(number.doubleValue()))) {
            return literal(value.toString());
        }
        if (value instanceof Duration duration) {
            return ofUnicode(GoDuration.format(duration));
        }
        if (value instanceof Collection<?> list) {
            open('[');
            list.forEach(this::value);
            return close(']');
        }
        if (value instanceof Map<?, ?> map) {
            open('{');
            map.forEach((key, each) -> name(String.valueOf(key)).value(each));
            return close('}');
        }
        if (value instanceof Throwable thrown) {
            String message = thrown.getMessage();
            return string(
                    message == null || message.isBlank() ? thrown.getClass().getName() : message);
        }
        return string(String.valueOf(value));
    }

    private JsonText literal(String literal) {
        separate();
        text.append(literal);
        needsComma = true;
        return this;
    }

    private void separate() {
        if (needsComma) {
            text.append(',');
        }
    }

    private void quote(String value) {
        if (!isByteText) {
            escaping.appendQuoted(text, value);
            return;
        }
        text.append('"');
        Utf8Decoder decoder = new Utf8Decoder(value);
        while (decoder.advance()) {
            int rune = decoder.codePoint();
            if (rune == Utf8Decoder.INVALID) {
                text.append("\\ufffd");
            } else {
                text.append(escaping.needsEscape(rune) ? escaping.escape(rune) : decoder.raw());
            }
        }
        text.append('"');
    }

    @Override
    public String toString() {
        return text.toString();
    }

    /** Writes ordinary text, which isn't in the form of {@link ByteText}. */
    public JsonText ofUnicode(String value) {
        return string(isByteText ? ByteText.ofUnicode(value) : value);
    }
}
