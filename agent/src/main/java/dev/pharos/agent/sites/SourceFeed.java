package dev.pharos.agent.sites;

import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.client.Client;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.watch.InternalWatchers;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.wire.internal.CompletionCause;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The changes of the source from a revision on, mixed with its confirmations that nothing else has changed. It buffers
 * a bounded amount while the link writes. One thread takes from it.
 */
final class SourceFeed implements WatchListener, AutoCloseable {
    private static final int MAX_BYTES = AgentMemoryPlan.LINK_FEED_BYTES;
    private static final int MAX_READS_BEFORE_OPEN = 15;
    private static final int MAX_INTERVALS_BEHIND = 3;

    private final BlockingDeque<Item> items = new LinkedBlockingDeque<>();
    private final Semaphore room = new Semaphore(MAX_BYTES);
    private final Watcher watcher;
    private final Duration interval;
    private CompletableFuture<?> confirmation = CompletableFuture.completedFuture(null);
    private long nextConfirmationNanos = System.nanoTime();
    private long caughtUpNanos = System.nanoTime();
    private volatile boolean isClosed;

    /** What the source has sent. */
    sealed interface Item {}

    /** The source has the watch. */
    private record Opened() implements Item {}

    /** The events of whole revisions. */
    record Events(List<WatchEvent> events, int bytes) implements Item {}

    /** The events before this item lead to the state that the source had when it was asked, or to a later one. */
    record Confirmed(long revision, long askedAtNanos) implements Item {}

    /** No more items can be trusted. Without a failure, the connection is new, and may lead to another history. */
    record Ended(Optional<RuntimeException> failure) implements Item {}

    /** @param interval between confirmations */
    SourceFeed(Client source, String prefix, long afterRevision, Duration interval) {
        this.interval = interval;
        this.watcher = source.watch(
                WatchOptions.prefix(prefix)
                        .fromRevision(afterRevision + 1)
                        .failOnCompaction()
                        .failOnRejection()
                        .withMaxRevisionBytes(MAX_BYTES),
                this);
        InternalWatchers.whenCreated(watcher, () -> items.add(new Opened()));
    }

    @Override
    public void onEvents(WatchBatch batch) {
        long size = batch.events().stream()
                .mapToLong(
                        event -> SiteCopy.sizeOf(event.key(), event.keyValue().value()))
                .sum();
        int bytes = (int) Math.min(MAX_BYTES, size);
        if (!isClosed) {
            room.acquireUninterruptibly(bytes);
            items.add(new Events(batch.events(), bytes));
        }
    }

    @Override
    public void onResumed() {
        items.add(new Ended(Optional.empty()));
    }

    @Override
    public void onEnd(CallFailedException reason) {
        items.add(new Ended(Optional.of(reason)));
    }

    boolean isEmpty() {
        return items.isEmpty();
    }

    /** Starts the time for {@link #isFallingBehind}. What has piled up in a comparison may take as long again. */
    void startReplay() {
        long now = System.nanoTime();
        caughtUpNanos = now + (now - caughtUpNanos);
    }

    /** Returns whether the copy is about to be stale, and further behind than a comparison takes. */
    boolean isFallingBehind(Duration comparison) {
        long limitNanos = MAX_INTERVALS_BEHIND * interval.toNanos() + comparison.toNanos();
        return !isEmpty() && System.nanoTime() - caughtUpNanos > limitNanos;
    }

    /** Waits until the source has created or rejected the watch. Any later reconnect ends the feed. */
    void awaitOpen() throws InterruptedException {
        Item first = next();
        for (int reads = 0; first instanceof Confirmed; reads++) {
            if (reads == MAX_READS_BEFORE_OPEN) {
                throw new LinkException(
                        "the source site responds to reads but does not create the watch; check any proxies between"
                                + " the sites");
            }
            // A confirmation is only a read, and says nothing about the watch.
            first = next();
        }
        items.addFirst(first);
        nextConfirmationNanos = System.nanoTime();
    }

    /** Waits for the next item. If the source is silent, that is the failure of a confirmation. */
    Item take() throws InterruptedException {
        Item item = next();
        if (item instanceof Events events) {
            room.release(events.bytes());
        } else if (item instanceof Confirmed confirmed && confirmed.askedAtNanos() - caughtUpNanos > 0) {
            caughtUpNanos = confirmed.askedAtNanos();
        }
        return item;
    }

    private Item next() throws InterruptedException {
        Item item = null;
        while (item == null) {
            confirmIfDue();
            item = items.poll(nextConfirmationNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
        return item;
    }

    private void confirmIfDue() {
        long now = System.nanoTime();
        if (now - nextConfirmationNanos >= 0) {
            nextConfirmationNanos = now + interval.toNanos();
            if (confirmation.isDone()) {
                confirmation = watcher.syncAsync()
                        .orTimeout(1, TimeUnit.MINUTES)
                        .whenComplete((revision, failure) ->
                                items.add(failure == null ? new Confirmed(revision, now) : endOf(failure)));
            }
        }
    }

    private static Ended endOf(Throwable failure) {
        Throwable cause = CompletionCause.of(failure);
        if (cause instanceof TimeoutException) {
            return new Ended(Optional.of(new LinkException(
                    "the source site has changes, but the watch delivers none; check any proxies between the"
                            + " sites")));
        }
        return new Ended(cause instanceof CallFailedException call ? Optional.of(call) : Optional.empty());
    }

    @Override
    public void close() {
        isClosed = true;
        watcher.close();
        room.release(MAX_BYTES);
    }
}
