package dev.pharos.runtime.text;

/** Iterates over the UTF-8 code points of a {@link ByteText}. Like Go, it treats each invalid byte separately. */
public final class Utf8Decoder {
    /** The result of {@link #codePoint} for an invalid byte. */
    public static final int INVALID = -1;

    private final String bytes;
    private int position;
    private int length;

    public Utf8Decoder(String bytes) {
        this.bytes = bytes;
    }

    /** Moves to the next code point and returns whether there is one. */
    public boolean advance() {
        position += length;
        length = 0;
        return position < bytes.length();
    }

    /** Decodes the current code point, or returns {@link #INVALID}. To be called once after each {@link #advance}. */
    public int codePoint() {
        int first = bytes.charAt(position);
        int more = first < 0x80 ? 0 : first >= 0xc2 && first < 0xe0 ? 1 : first >= 0xe0 && first < 0xf0 ? 2 : 3;
        length = 1;
        if (more == 0) {
            return first;
        }
        if (first < 0xc2 || first > 0xf4 || position + more >= bytes.length()) {
            return INVALID;
        }
        int rune = first & (0x3f >> more);
        for (int i = 1; i <= more; i++) {
            int following = bytes.charAt(position + i);
            if ((following & 0xc0) != 0x80) {
                return INVALID;
            }
            rune = (rune << 6) | (following & 0x3f);
        }
        if (!isRune(rune, more)) {
            return INVALID;
        }
        length = 1 + more;
        return rune;
    }

    private static boolean isRune(int rune, int more) {
        return switch (more) {
            case 1 -> true;
            case 2 -> rune >= 0x800 && (rune < Character.MIN_SURROGATE || rune > Character.MAX_SURROGATE);
            default -> rune >= 0x10000 && rune <= Character.MAX_CODE_POINT;
        };
    }

    /** The bytes of the current code point. */
    public String raw() {
        return bytes.substring(position, position + length);
    }
}
