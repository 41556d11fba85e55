package dev.pharos.runtime.budget;

import dev.pharos.wire.value.Bytes;

/**
 * Estimates the heap size of parsed JSON, without parsing it. A value of two bytes becomes objects of about a hundred
 * bytes, so the length of the input says little about the memory that its reader needs.
 */
public final class JsonSize {
    /** The objects of one name or value. */
    private static final int TOKEN_BYTES = 96;

    private JsonSize() {}

    /** Returns an upper bound. Delimiters within strings count, too, because a string may itself contain JSON. */
    public static long heapBytes(Bytes json) {
        long tokens = 1;
        for (int i = 0; i < json.length(); i++) {
            // Lenient parsers also accept the last two.
            switch (json.byteAt(i)) {
                case '{', '[', ',', ':', ';', '=' -> tokens++;
                default -> {}
            }
        }
        return 2L * json.length() + TOKEN_BYTES * tokens;
    }
}
