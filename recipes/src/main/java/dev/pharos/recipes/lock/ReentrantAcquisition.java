package dev.pharos.recipes.lock;

import dev.pharos.recipes.internal.contention.TimedFutures;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Gives an owner another handle at once if it holds the lock already. */
// Nothing waits for the futures of some releases.
@SuppressWarnings("FutureReturnValueIgnored")
record ReentrantAcquisition(LockAcquisition inner, ReentrancyTracker owners, Object owner) implements LockAcquisition {
    @Override
    public CompletableFuture<LockHandle> acquire(AcquireCall call) {
        if (!(owner instanceof Thread)) {
            call.allowTransfer();
        }
        try {
            Optional<LockHandle> again = owners.reenter(owner);
            return again.isPresent()
                    ? CompletableFuture.completedFuture(again.get())
                    : TimedFutures.map(
                            inner.acquire(call), handle -> owners.enter(owner, handle), handle -> owners.leave(owner));
        } catch (LockLostException lost) {
            return CompletableFuture.failedFuture(lost);
        }
    }

    @Override
    public CompletableFuture<Optional<LockHandle>> tryAcquire(AcquireCall call) {
        try {
            Optional<LockHandle> again = owners.reenter(owner);
            return again.isPresent()
                    ? CompletableFuture.completedFuture(again)
                    : TimedFutures.map(
                            inner.tryAcquire(call),
                            acquired -> acquired.map(handle -> owners.enter(owner, handle)),
                            acquired -> acquired.ifPresent(handle -> owners.leave(owner)));
        } catch (LockLostException lost) {
            return CompletableFuture.failedFuture(lost);
        }
    }
}
