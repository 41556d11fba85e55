package dev.pharos.kvstore.index;

import java.util.Arrays;

/**
 * Comparison and prefixes of keys in byte arrays. Keys are compared bytewise, as unsigned numbers; a prefix is less
 * than a longer key.
 */
final class KeyBytes {
    private KeyBytes() {}

    /** Returns the length of the common prefix. */
    static int common(byte[] left, int leftLength, byte[] right, int rightLength) {
        int length = Math.min(leftLength, rightLength);
        int differs = Arrays.mismatch(left, 0, length, right, 0, length);
        return differs < 0 ? length : differs;
    }

    /** Returns a shortest byte string that is greater than the left key and not greater than the right one. */
    static byte[] separator(byte[] left, byte[] right) {
        return Arrays.copyOf(right, common(left, left.length, right, right.length) + 1);
    }

    /**
     * Returns two bytes as a number, with 0 for missing ones. If the heads of two keys after a common prefix differ,
     * they have the same order as the keys; if they are equal, the keys must be compared.
     */
    static int head(byte[] data, int from, int to) {
        int length = to - from;
        if (length >= 2) {
            return (data[from] & 0xff) << 8 | (data[from + 1] & 0xff);
        }
        return length == 1 ? (data[from] & 0xff) << 8 : 0;
    }

    /** Like {@link #head} with eight bytes; compare the results as unsigned numbers. */
    static long longHead(byte[] data, int from) {
        long head = 0;
        int end = Math.min(data.length, from + Long.BYTES);
        for (int i = from; i < end; i++) {
            head |= (data[i] & 0xffL) << (Long.SIZE - Byte.SIZE * (1 + i - from));
        }
        return head;
    }
}
