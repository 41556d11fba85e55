package dev.pharos.recipes.queue;

import dev.pharos.client.lease.LeaseState;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.HeadPosition;
import dev.pharos.wire.value.Bytes;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the dispatchers of idle processes when items arrive. Idle processes wait in a {@link ContenderQueue}, and only
 * the first one watches the work queue: a new item wakes it, it claims its share and leaves, and the next process
 * watches.
 *
 * <p>The dispatcher owns the fields; events arrive on any thread.
 */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class QueueWatcher implements WatchListener {
    private final QueueContext context;
    private final QueueKeys keys;
    private final Runnable onEvent;
    private @Nullable CompletableFuture<HeadPosition> position;
    private @Nullable Watcher watcher;

    /** Whether the servers have ended the watch. */
    private volatile boolean watchEnded;

    /**
     * Creates a watcher.
     *
     * @param onEvent called when there may be items, or when it is this process's turn to watch; the queue must be read
     *     then
     */
    QueueWatcher(QueueContext context, Runnable onEvent) {
        this.context = context;
        this.keys = context.keys();
        this.onEvent = onEvent;
    }

    /**
     * Waits for items.
     *
     * @param revision a revision at which there were none
     */
    void awaitItems(long revision) {
        CompletableFuture<HeadPosition> current = position;
        if (current == null || current.isCompletedExceptionally()) {
            position = ContenderQueue.of(context.session(), keys.idleQueue()).enter("");
            position.whenComplete(this::onPosition);
        } else if (current.isDone() && (watcher == null || watchEnded)) {
            watchEnded = false;
            watcher = context.client()
                    .watchAsync(WatchOptions.range(keys.watchedRange()).fromRevision(revision + 1), this);
        }
    }

    private void onPosition(@Nullable HeadPosition first, @Nullable Throwable failure) {
        if (first != null) {
            first.lost().thenRun(onEvent);
            onEvent.run();
        } else if (context.session().state() == LeaseState.LOST) {
            onEvent.run();
        }
    }

    @Override
    public void onEvents(WatchBatch batch) {
        if (batch.origin() != Origin.EVENTS || hasClaimable(batch)) {
            onEvent.run();
        }
    }

    /** The next read starts another watch. */
    @Override
    public void onEnd(CallFailedException reason) {
        watchEnded = true;
    }

    /** Whether an item was added or released. */
    private boolean hasClaimable(WatchBatch batch) {
        Set<Bytes> deleted = batch.events().stream()
                .filter(WatchEvent::isDelete)
                .map(event -> event.keyValue().key())
                .collect(Collectors.toSet());
        return batch.events().stream()
                .map(event -> event.keyValue().key().toUtf8())
                .anyMatch(key -> key.startsWith(keys.claimsPrefix())
                        ? deleted.contains(Bytes.fromUtf8(key))
                                && !deleted.contains(Bytes.fromUtf8(keys.itemKey(
                                        key.substring(keys.claimsPrefix().length()))))
                        : !deleted.contains(Bytes.fromUtf8(key)));
    }

    boolean isWaiting() {
        return position != null;
    }

    /** Stops waiting; the next process watches. */
    void stop() {
        if (watcher != null) {
            watcher.close();
            watcher = null;
        }
        if (position != null) {
            position.cancel(false);
            position.thenAccept(HeadPosition::release);
            position = null;
        }
    }
}
