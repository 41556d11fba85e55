package dev.pharos.cli.frame.output;

import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.JsonEscaping;
import dev.pharos.runtime.text.Utf8Decoder;
import java.util.Base64;

/** Writes a JSON value without whitespace, and escapes strings like Go's {@code encoding/json}. Not thread-safe. */
public final class JsonText {
    private final StringBuilder text = new StringBuilder();

    /** Whether a comma is due before the next member or element. */
    private boolean needsComma;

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

    JsonText unsigned(long value) {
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

    JsonText base64(byte[] value) {
        return literal('"' + Base64.getEncoder().encodeToString(value) + '"');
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
        text.append('"');
        Utf8Decoder decoder = new Utf8Decoder(value);
        while (decoder.advance()) {
            int rune = decoder.codePoint();
            if (rune == Utf8Decoder.INVALID) {
                text.append("\\ufffd");
            } else {
                text.append(JsonEscaping.GO.needsEscape(rune) ? JsonEscaping.GO.escape(rune) : decoder.raw());
            }
        }
        text.append('"');
    }

    @Override
    public String toString() {
        return text.toString();
    }

    /** Writes ordinary text, which isn't in the form of {@link ByteText}. */
    JsonText ofUnicode(String value) {
        return string(ByteText.ofUnicode(value));
    }
}
