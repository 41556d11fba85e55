package dev.pharos.recipes.lock;

import dev.pharos.recipes.internal.contention.HeadPosition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The locks that threads of this process have acquired with blocking calls. It detects a thread that would wait for a
 * lock that it holds itself. An owner is a list of the thread, the client and the name of the lock.
 * Thread-safe.
 */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class HeldLocks {
    /** Shared by the whole process, because several {@link DistributedLock} objects may stand for the same lock. */
    private static final Map<List<?>, List<HeadPosition>> HELD = new ConcurrentHashMap<>();

    private HeldLocks() {}

    static boolean isHeld(List<?> owner) {
        return HELD.getOrDefault(owner, List.of()).stream()
                .anyMatch(position -> !position.remaining().isZero());
    }

    /** Registers the lock as held by the thread, until it is removed or known to be lost. */
    static void add(List<?> owner, LockHandle handle) {
        HeadPosition position = handle.position();
        HELD.merge(
                owner,
                List.of(position),
                (others, added) ->
                        Stream.concat(others.stream(), added.stream()).toList());
        position.lost().thenRun(() -> remove(owner, position));
        handle.whenFoundMissing(() -> remove(owner, position));
    }

    static void remove(List<?> owner, HeadPosition position) {
        HELD.computeIfPresent(owner, (key, positions) -> {
            List<HeadPosition> others =
                    positions.stream().filter(other -> other != position).toList();
            return others.isEmpty() ? null : others;
        });
    }
}
