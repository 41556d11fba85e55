package dev.pharos.recipes.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pharos.client.kv.Compare;
import dev.pharos.races.Race;
import dev.pharos.recipes.internal.contention.OfflinePositions;
import dev.pharos.recipes.internal.contention.QueuePosition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("nightly")
class LockHandleRaceTest {
    private static final QueuePosition POSITION = OfflinePositions.create("locks/report/1");

    @Test
    void a_lock_is_handed_over_early_only_if_no_valid_guard_was_returned() {
        Race.explore(500, () -> {
            List<Boolean> releases = new CopyOnWriteArrayList<>();
            LockHandle handle = newHandle(releases);
            AtomicReference<Compare> guard = new AtomicReference<>();

            return new Race(handle::close, () -> guard.set(handle.guard()), () -> {
                boolean isGuardValid = guard.get().equals(POSITION.guard());
                assertEquals(List.of(!isGuardValid), releases);
            });
        });
    }

    @Test
    void two_threads_that_close_a_handle_release_the_lock_once() {
        Race.explore(500, () -> {
            List<Boolean> releases = new CopyOnWriteArrayList<>();
            LockHandle handle = newHandle(releases);

            return new Race(handle::close, handle::close, () -> assertEquals(1, releases.size()));
        });
    }

    /** Returns a handle that records for each release whether the lock may be handed over early. */
    private static LockHandle newHandle(List<Boolean> releases) {
        return new LockHandle(POSITION, POSITION.key(), Duration.ZERO, mayHandOverEarly -> {
            releases.add(mayHandOverEarly);
            return CompletableFuture.completedFuture(null);
        });
    }
}
