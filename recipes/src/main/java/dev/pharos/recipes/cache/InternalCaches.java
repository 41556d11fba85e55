package dev.pharos.recipes.cache;

import dev.pharos.client.Client;
import dev.pharos.client.model.KeyValue;
import dev.pharos.wire.Internal;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Gives other Pharos packages access to the internals of this package.
 *
 * @hidden
 */
@Internal
public final class InternalCaches {
    private InternalCaches() {}

    /** Decides which keys a bounded cache has room for. The cache calls it under its own monitor. */
    public interface Admission {
        /** Sets the listener for evictions that make room for another cache's keys. The listener must not block. */
        void onEviction(Runnable listener);

        /** Forgets all keys, because the cache reads them again or is closed. */
        void clear();

        /** The cache begins to offer all omitted pairs again. */
        void onRefillStarted();

        /** The cache has offered all keys since {@link #clear} or {@link #onRefillStarted}. */
        void onLoaded();

        /** Admits a pair, replacing the earlier pair of its key, if there is room. This may evict other keys. */
        void add(KeyValue pair);

        void remove(Bytes key);

        boolean has(Bytes key);

        /** Returns the keys that were evicted since the last call. */
        List<Bytes> takeEvicted();

        /** Returns whether any pair was left out since {@link #clear} or {@link #onRefillStarted}. */
        boolean isTruncated();

        /** Returns the memory limit for one revision's events. If a revision exceeds it, the cache reloads. */
        long maxRevisionBytes();
    }

    public static PrefixCache openBounded(Client client, String prefix, Optional<Path> file, Admission admission) {
        return PrefixCache.openBounded(client, prefix, file, admission);
    }
}
