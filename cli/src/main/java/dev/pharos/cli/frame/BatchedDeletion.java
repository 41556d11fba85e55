package dev.pharos.cli.frame;

import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Deletes ranges that have more keys than the members delete in one request. Such a deletion is not atomic. */
public final class BatchedDeletion {
    /** Within the limit of the smallest heap, even if each key has 10 KB. */
    private static final int BATCH_KEYS = 1000;

    private BatchedDeletion() {}

    /** Sends a deletion. If it is too large, trims its ranges and sends it again. */
    public static <T> T retryAfter(Runnable trimming, Supplier<T> deletion) {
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
            GetResult page = kv.get(Get.range(rest).keysOnly().limit(BATCH_KEYS));
            if (!page.hasMore()) {
                return deleted;
            }
            Bytes last = page.keyValues().get(BATCH_KEYS - 1).key();
            deleted += deleter.applyAsLong(Delete.range(KeyRange.from(rest.key(), last)));
            rest = KeyRange.from(last, rest.rangeEnd());
        }
    }
}
