package dev.pharos.recipes.lock;

import dev.pharos.client.Client;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The locks that threads of this process have acquired with blocking calls. It detects a thread that would wait for a
 * lock that it holds itself. Thread-safe.
 */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class HeldLocks {
    /** Shared by the whole process, because several {@link DistributedLock} objects may stand for the same lock. */
    private static final Map<Owner, List<LockHandle>> HELD = new ConcurrentHashMap<>();

    private HeldLocks() {}

    /** A thread, and a lock of one cluster. */
    record Owner(Thread thread, Client client, String lock) {}

    static boolean isHeld(Owner owner) {
        return HELD.getOrDefault(owner, List.of()).stream().anyMatch(LockHandle::isHeldSafely);
    }

    /** Registers the lock as held by the thread until the returned handle is closed or the lease lost. */
    static LockHandle add(Owner owner, LockHandle handle) {
        HELD.merge(
                owner,
                List.of(handle),
                (others, added) ->
                        Stream.concat(others.stream(), added.stream()).toList());
        handle.position().lost().thenRun(() -> remove(owner, handle));
        return handle.withRelease(() -> release(owner, handle));
    }

    private static CompletableFuture<Void> release(Owner owner, LockHandle handle) {
        remove(owner, handle);
        return handle.release();
    }

    private static void remove(Owner owner, LockHandle handle) {
        HELD.computeIfPresent(owner, (key, handles) -> {
            List<LockHandle> others =
                    handles.stream().filter(other -> other != handle).toList();
            return others.isEmpty() ? null : others;
        });
    }
}
