package dev.pharos.cli.frame;

import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Deletes ranges that have more keys than the members delete in one request. Such a deletion is not atomic. */
public final class BatchedDeletion {
    private static final int BATCH_KEYS = 1000;

    /** Well within the limit of the smallest heap. */
    private static final int BATCH_KEY_BYTES = 4 << 20;

    private BatchedDeletion() {}

    /** Sends a deletion. If it is too large, trims its ranges and sends it again. */
    public static <T> T withTrimming(Runnable trimming, Supplier<T> deletion) {
        try {
            return deletion.get();
        } catch (CallFailedException failure) {
            if (!failure.is(EtcdError.REQUEST_TOO_LARGE)) {
                throw failure;
            }
            trimming.run();
            return deletion.get();
        }
    }

    /** Deletes all keys of a range except for the last batch, and returns their number. */
    public static long trim(Kv kv, KeyRange range) {
        return trim(kv, range, batch -> kv.delete(batch).deleted());
    }

    /** Like {@link #trim(Kv, KeyRange)}, with a function that sends each deletion and returns its count. */
    public static long trim(Kv kv, KeyRange range, ToLongFunction<Delete> deleter) {
        long deleted = 0;
        for (KeyRange rest = range; ; ) {
            List<KeyValue> page =
                    kv.get(Get.range(rest).keysOnly().limit(BATCH_KEYS + 1)).keyValues();
            int count = 0;
            for (long bytes = 0; count < Math.min(page.size(), BATCH_KEYS) && bytes < BATCH_KEY_BYTES; count++) {
                bytes += page.get(count).key().length();
            }
            if (count == page.size()) {
                return deleted;
            }
            Bytes next = page.get(count).key();
            deleted += deleter.applyAsLong(Delete.range(KeyRange.from(rest.key(), next)));
            rest = KeyRange.from(next, rest.rangeEnd());
        }
    }
}
