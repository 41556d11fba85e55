package dev.pharos.recipes.lock;

import dev.pharos.recipes.internal.contention.TimedFutures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Acquires handles that count as lost some time before their lease ends. */
// Nothing waits for the futures of some releases.
@SuppressWarnings("FutureReturnValueIgnored")
record SafetyMarginAcquisition(LockAcquisition inner, Duration safetyMargin) implements LockAcquisition {
    @Override
    public CompletableFuture<LockHandle> acquire(AcquireCall call) {
        return TimedFutures.map(
                inner.acquire(call), handle -> handle.withSafetyMargin(safetyMargin), LockHandle::closeAsync);
    }

    @Override
    public CompletableFuture<Optional<LockHandle>> tryAcquire(AcquireCall call) {
        return TimedFutures.map(
                inner.tryAcquire(call),
                acquired -> acquired.map(handle -> handle.withSafetyMargin(safetyMargin)),
                acquired -> acquired.ifPresent(LockHandle::closeAsync));
    }
}
