package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;

/**
 * Counts the work that reads actually do, and stops them at a limit. Unlike an estimate from the index, it includes the
 * deleted keys and the later versions that a read of an old revision has to skip. That work differs between members, so
 * a meter must never decide what a command changes. Not thread-safe.
 */
public final class ReadMeter {
    /** What reading a value costs in addition to its bytes: a call into the backend, and the objects of a response. */
    public static final long VALUE_OVERHEAD_BYTES = 256;

    /** A read may copy each key that it visits, so a long key counts once more for each this many bytes. */
    private static final int BYTES_PER_VISIT = 1024;

    private final long maxKeys;
    private final long maxBytes;
    private long keys;
    private long bytes;

    public ReadMeter(long maxKeys, long maxBytes) {
        this.maxKeys = maxKeys;
        this.maxBytes = maxBytes;
    }

    public static ReadMeter unlimited() {
        return new ReadMeter(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Counts a key of the index. */
    void visitKey(int copiedBytes) {
        add(1L + copiedBytes / BYTES_PER_VISIT, 0);
    }

    void readValue(int length) {
        add(0, VALUE_OVERHEAD_BYTES + length);
    }

    /**
     * Counts visited keys and read bytes.
     *
     * @throws RequestRejectedException REQUEST_TOO_LARGE if a limit is exceeded
     */
    public void add(long moreKeys, long moreBytes) {
        keys += moreKeys;
        bytes += moreBytes;
        if (isExceeded()) {
            throw new RequestRejectedException(
                    EtcdError.REQUEST_TOO_LARGE,
                    "the request exceeds the limit of "
                            + (keys > maxKeys ? maxKeys + " visited keys" : maxBytes + " read bytes")
                            + ", which applies to all of its conditions and operations together."
                            + " Use fewer or smaller ranges, or read the keys in pages outside of a transaction.");
        }
    }

    public boolean isExceeded() {
        return keys > maxKeys || bytes > maxBytes;
    }

    public long keys() {
        return keys;
    }

    public long bytes() {
        return bytes;
    }
}
