package dev.pharos.runtime.text;

import java.util.HexFormat;

/**
 * Writes JSON strings. All variants escape quotes, backslashes and the characters below the space. They differ in what
 * else they escape, because the parts of etcd use different encoders.
 */
public enum JsonEscaping {
    /** Escapes nothing else. For the HTTP gateway. */
    MINIMAL,
    /** Replaces unpaired surrogates. For the server's log. */
    SERVER_LOG,
    /** Escapes the character DEL. For the log of etcdutl. */
    TOOL_LOG,
    /**
     * Like Go's {@code encoding/json}: escapes HTML and line separators, and has short forms for backspace and form
     * feed.
     */
    GO;

    /** By the value of a byte: 0 if it is a plain character, otherwise 1. */
    private static final byte[] SPECIAL = new byte[256];

    static {
        for (char each = 0; each < SPECIAL.length; each++) {
            SPECIAL[each] = (byte) (isPlain(each) ? 0 : 1);
        }
    }

    /** Returns the text as a JSON string, with its quotes. */
    public String quote(String text) {
        StringBuilder out = new StringBuilder(text.length() + 2);
        appendQuoted(out, text);
        return out.toString();
    }

    /** Appends the text as a JSON string, with its quotes. */
    public void appendQuoted(StringBuilder out, String text) {
        out.append('"');
        int position = 0;
        while (position < text.length() && isPlain(text.charAt(position))) {
            position++;
        }
        out.append(text.substring(0, position));
        while (position < text.length()) {
            int codePoint = text.codePointAt(position);
            if (needsEscape(codePoint)) {
                out.append(escape(codePoint));
            } else {
                out.appendCodePoint(codePoint);
            }
            position += Character.charCount(codePoint);
        }
        out.append('"');
    }

    /** Returns whether a range of bytes consists of ASCII characters that no variant escapes. */
    public static boolean isPlain(byte[] text, int from, int end) {
        int special = 0;
        for (int i = from; i < end; i++) {
            special |= SPECIAL[text[i] & 0xff];
        }
        return special == 0;
    }

    /** Whether no variant escapes the character. Most strings have only such characters, and are copied whole. */
    private static boolean isPlain(char each) {
        return each >= ' ' && each < 0x7f && each != '"' && each != '\\' && each != '<' && each != '>' && each != '&';
    }

    /** Returns whether this variant writes the code point as an escape sequence. */
    public boolean needsEscape(int codePoint) {
        if (codePoint < ' ' || codePoint == '"' || codePoint == '\\') {
            return true;
        }
        return switch (this) {
            case MINIMAL -> false;
            case SERVER_LOG -> isSurrogate(codePoint);
            case TOOL_LOG -> codePoint == 0x7f;
            case GO ->
                codePoint == '<' || codePoint == '>' || codePoint == '&' || codePoint == 0x2028 || codePoint == 0x2029;
        };
    }

    /** Returns the escape sequence of a code point for which {@link #needsEscape} is true. */
    public String escape(int codePoint) {
        return switch (codePoint) {
            case '"' -> "\\\"";
            case '\\' -> "\\\\";
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            case '\b' -> this == GO ? "\\b" : "\\u0008";
            case '\f' -> this == GO ? "\\f" : "\\u000c";
            default ->
                isSurrogate(codePoint) ? "\\ufffd" : "\\u" + HexFormat.of().toHexDigits((char) codePoint);
        };
    }

    private static boolean isSurrogate(int codePoint) {
        return codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
    }
}
