package dev.pharos.recipes.lock;

import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.HeadPosition;
import dev.pharos.recipes.internal.contention.TimedFutures;
import dev.pharos.recipes.lock.HeldLocks.Owner;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Acquires a lock by being first in a {@link ContenderQueue}.
 *
 * @param lock name of the lock; a thread that holds it in any mode doesn't wait for it
 * @param relation how messages describe the contenders in the way, such as "held by"
 */
// Nothing waits for the futures of some releases.
@SuppressWarnings("FutureReturnValueIgnored")
record QueuedAcquisition(ContenderQueue queue, String lock, String relation) implements LockAcquisition {
    @Override
    public CompletableFuture<LockHandle> acquire(AcquireCall call) {
        call.setObstacleSupplier(() -> obstacle(call.createRevision()));
        if (owner(call.thread()).filter(HeldLocks::isHeld).isPresent()) {
            return tryReenter(call);
        }
        return TimedFutures.compose(
                call.owner().isPresent()
                        ? queue.enterAndWake(HolderDescription.now(), call::setCreateRevision)
                        : queue.enter(HolderDescription.now(), call::setCreateRevision),
                position -> CompletableFuture.completedFuture(newHandle(position, call)),
                LockHandle::closeAsync);
    }

    /** The thread may still get the lock, for instance as another reader. */
    private CompletableFuture<LockHandle> tryReenter(AcquireCall call) {
        IllegalStateException deadlock = new IllegalStateException("this thread holds " + lock
                + " already and would wait for itself: close the first handle before, or let an owner enter again with"
                + " reentrantFor. If another thread will close the first handle, acquire it with acquireAsync");
        return TimedFutures.compose(
                tryAcquire(call),
                acquired -> acquired.map(CompletableFuture::completedFuture)
                        .orElseGet(() -> CompletableFuture.failedFuture(deadlock)),
                LockHandle::closeAsync);
    }

    @Override
    public CompletableFuture<Optional<LockHandle>> tryAcquire(AcquireCall call) {
        return TimedFutures.compose(
                queue.tryEnter(HolderDescription.now()),
                position -> CompletableFuture.completedFuture(position.map(first -> newHandle(first, call))),
                handle -> handle.ifPresent(LockHandle::closeAsync));
    }

    private LockHandle newHandle(HeadPosition position, AcquireCall call) {
        LockHandle handle = new LockHandle(position);
        return owner(call.owner()).map(owner -> HeldLocks.add(owner, handle)).orElse(handle);
    }

    private Optional<Owner> owner(Optional<Thread> holder) {
        return holder.map(thread -> new Owner(thread, queue.session().client(), lock));
    }

    private String obstacle(long createRevision) {
        List<KeyValue> predecessors = queue.predecessors(createRevision);
        return predecessors.isEmpty()
                ? "the lock is free by now; try again"
                : relation + " " + HolderDescription.describe(predecessors);
    }
}
