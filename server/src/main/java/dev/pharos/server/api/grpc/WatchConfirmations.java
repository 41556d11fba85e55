package dev.pharos.server.api.grpc;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.repeat;

import dev.pharos.kvstore.proposal.LinearizableReads;
import dev.pharos.kvstore.watch.WatchStreamHandle;
import dev.pharos.wire.internal.CallHeaders;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Confirms to the watch streams that set {@link CallHeaders#CONFIRMATIONS} that they are up to date. All caches then
 * share a few linearizable reads per second instead of making their own. The streams are notified in groups, so that no
 * event waits behind the notifications of all streams. Thread-safe.
 */
public final class WatchConfirmations {

    private static final int GROUPS = 20;

    private final LinearizableReads reads;

    private final List<Set<WatchStreamHandle>> groups = Stream.<Set<WatchStreamHandle>>generate(
                    ConcurrentHashMap::newKeySet)
            .limit(GROUPS)
            .toList();

    private final AtomicInteger ticks = new AtomicInteger();

    private WatchConfirmations(LinearizableReads reads) {
        this.reads = reads;
    }

    /** Runs until the timer is shut down. */
    public static WatchConfirmations start(LinearizableReads reads, ScheduledExecutorService timer) {
        WatchConfirmations confirmations = new WatchConfirmations(reads);
        long nanos = CallHeaders.CONFIRMATION_INTERVAL.toNanos() / GROUPS;
        repeat(timer, confirmations::confirmNext, nanos, nanos, TimeUnit.NANOSECONDS);
        return confirmations;
    }

    /** Returns a callback that removes the stream again. */
    Runnable add(WatchStreamHandle stream) {
        Set<WatchStreamHandle> group = groups.get(ThreadLocalRandom.current().nextInt(GROUPS));
        group.add(stream);
        return () -> group.remove(stream);
    }

    private void confirmNext() {
        Set<WatchStreamHandle> group = groups.get(Math.floorMod(ticks.getAndIncrement(), GROUPS));
        if (!group.isEmpty()) {
            detach(reads.confirm().thenRun(() -> group.forEach(WatchStreamHandle::notifyProgress)));
        }
    }
}
