package dev.pharos.wire.value;

import com.google.protobuf.ByteString;
import java.util.function.Function;

/**
 * A key range of etcd's API, which is either a single key or all keys from a first key up to an end. Requests, watches
 * and permissions use the same two fields.
 *
 * <p>Two ranges are equal if their fields are equal. To test whether two ranges contain the same keys, check that each
 * range {@link #covers} the other.
 *
 * <p>Keys of the store are never empty. An empty key with a range end therefore means the lowest possible key, which is
 * one zero byte.
 *
 * @param key the first key of the range, or its only key
 * @param rangeEnd the exclusive end of the range. An empty value selects only {@code key}, and one zero byte selects
 *     all keys from {@code key} on. With any other value that is not greater than {@code key}, the range is empty.
 */
public record KeyRange(Bytes key, Bytes rangeEnd) {
    private static final Bytes ZERO = Bytes.fromHex("00");
    private static final int SHORT_KEY_BYTES = 256;
    private static final KeyRange ALL = new KeyRange(ZERO, ZERO);

    public KeyRange {
        if (key.isEmpty() && !rangeEnd.isEmpty()) {
            key = ZERO;
        }
    }

    public static KeyRange single(Bytes key) {
        return new KeyRange(key, Bytes.EMPTY);
    }

    /** Creates a range from the two fields of a protobuf message. */
    public static KeyRange from(ByteString key, ByteString rangeEnd) {
        return from(Bytes.fromByteString(key), Bytes.fromByteString(rangeEnd));
    }

    public static KeyRange from(Bytes key, Bytes rangeEnd) {
        return new KeyRange(key, rangeEnd);
    }

    public static KeyRange fromKey(Bytes key) {
        return new KeyRange(key, ZERO);
    }

    /** Returns the range of all keys that start with the prefix. An empty prefix selects all keys. */
    public static KeyRange prefix(Bytes prefix) {
        return new KeyRange(prefix, prefixEnd(prefix));
    }

    public static KeyRange all() {
        return ALL;
    }

    /**
     * Returns the range end that selects all keys with the prefix. To compute the end, the last byte below 0xff is
     * incremented and the bytes after it are dropped. If there is no such byte, the range is open-ended, and the result
     * is one zero byte.
     */
    public static Bytes prefixEnd(Bytes prefix) {
        for (int last = prefix.length() - 1; last >= 0; last--) {
            byte value = prefix.byteAt(last);
            if (value != (byte) 0xff) {
                byte[] end = prefix.slice(0, last + 1).toByteArray();
                end[last] = (byte) (value + 1);
                return Bytes.wrapUnsafe(end);
            }
        }
        return ZERO;
    }

    public boolean isSingle() {
        return rangeEnd.isEmpty();
    }

    public boolean isOpenEnded() {
        return rangeEnd.equals(ZERO);
    }

    public boolean isAll() {
        return equals(ALL);
    }

    public boolean isEmpty() {
        return !isSingle() && !isOpenEnded() && key.compareTo(rangeEnd) >= 0;
    }

    public boolean contains(Bytes candidate) {
        if (isSingle()) {
            return candidate.equals(key);
        }
        return candidate.compareTo(key) >= 0 && (isOpenEnded() || candidate.compareTo(rangeEnd) < 0);
    }

    /** Returns whether this range contains every key of the other range. Every range covers an empty range. */
    public boolean covers(KeyRange other) {
        if (other.isSingle()) {
            return contains(other.key);
        }
        if (other.isEmpty()) {
            return true;
        }
        if (isEmpty() || key.compareTo(other.key) > 0) {
            return false;
        }
        return isOpenEnded() || (!other.isOpenEnded() && other.rangeEnd.compareTo(bound()) <= 0);
    }

    /** Returns whether the two ranges have a key in common. */
    public boolean intersects(KeyRange other) {
        return !isEmpty() && !other.isEmpty() && startsWithin(other) && other.startsWithin(this);
    }

    private boolean startsWithin(KeyRange other) {
        return other.isOpenEnded() || key.compareTo(other.bound()) < 0;
    }

    /** The first key after the range. Not defined for open-ended ranges. */
    private Bytes bound() {
        return isSingle() ? key.successor() : rangeEnd;
    }

    /** Returns a short form of {@link #toString} for messages and logs, without quotes and with long keys truncated. */
    public String toShortString() {
        return format(KeyRange::shorten);
    }

    private static String shorten(Bytes key) {
        String quoted = key.slice(0, Math.min(key.length(), SHORT_KEY_BYTES)).toString();
        return quoted.substring(1, quoted.length() - 1) + (key.length() > SHORT_KEY_BYTES ? "..." : "");
    }

    @Override
    public String toString() {
        return format(Bytes::toString);
    }

    private String format(Function<Bytes, String> text) {
        return isSingle()
                ? text.apply(key)
                : "[" + text.apply(key) + ", " + (isOpenEnded() ? "..." : text.apply(rangeEnd)) + ")";
    }
}
