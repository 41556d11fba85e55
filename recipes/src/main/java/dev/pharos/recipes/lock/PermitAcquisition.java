package dev.pharos.recipes.lock;

import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.TimedFutures;
import dev.pharos.recipes.session.Session;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Acquires semaphore permits: the first contender in the queue takes them as soon as there are enough, and leaves the
 * queue with that.
 */
// Nothing waits for the futures of some releases.
@SuppressWarnings("FutureReturnValueIgnored")
record PermitAcquisition(Session session, SemaphoreKeys keys, int number) implements LockAcquisition {
    @Override
    public CompletableFuture<LockHandle> acquire(AcquireCall call) {
        call.setObstacleSupplier(() -> obstacle(call.createRevision()));
        CompletableFuture<Optional<LockHandle>> claimed = TimedFutures.compose(
                queue().enter(value(), call::setCreateRevision),
                position -> new PermitClaim(keys, number, position).acquire(),
                handle -> handle.ifPresent(LockHandle::closeAsync));
        return TimedFutures.map(claimed, Optional::orElseThrow, handle -> handle.ifPresent(LockHandle::closeAsync));
    }

    @Override
    public CompletableFuture<Optional<LockHandle>> tryAcquire(AcquireCall call) {
        return TimedFutures.compose(
                queue().tryEnter(value()),
                position -> position.map(first -> new PermitClaim(keys, number, first).tryAcquire())
                        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())),
                handle -> handle.ifPresent(LockHandle::closeAsync));
    }

    private String obstacle(long createRevision) {
        List<KeyValue> predecessors =
                ContenderQueue.ofPrefixes(session, keys.claimsPrefix()).predecessors(createRevision);
        long permits = predecessors.stream().mapToLong(keys::permits).sum();
        return predecessors.isEmpty()
                ? "the permits are free by now; try again"
                : permits + " permits are held or requested before, first by "
                        + HolderDescription.describe(predecessors);
    }

    private ContenderQueue queue() {
        return ContenderQueue.ofPrefixes(session, keys.queuePrefix(), keys.claimsPrefix(), keys.queuePrefix());
    }

    private String value() {
        return number + " " + HolderDescription.now();
    }
}
