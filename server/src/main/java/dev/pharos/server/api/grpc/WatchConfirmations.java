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
 * Tells the watch streams that ask for it that they are current, see {@link CallHeaders#CONFIRMATIONS}. So a fleet
 * costs a few linearizable reads a second, where each of its caches would otherwise make its own. The streams take
 * turns, so that no event waits behind the notifications of all. Thread-safe.
 */
public final class WatchConfirmations {

    private static final int TURNS = 20;

    private final LinearizableReads reads;

    private final List<Set<WatchStreamHandle>> turns = Stream.<Set<WatchStreamHandle>>generate(
                    ConcurrentHashMap::newKeySet)
            .limit(TURNS)
            .toList();

    private final AtomicInteger ticks = new AtomicInteger();

    private WatchConfirmations(LinearizableReads reads) {
        this.reads = reads;
    }

    /** Runs until the timer is shut down. */
    public static WatchConfirmations start(LinearizableReads reads, ScheduledExecutorService timer) {
        WatchConfirmations confirmations = new WatchConfirmations(reads);
        long nanos = CallHeaders.CONFIRMATION_INTERVAL.toNanos() / TURNS;
        repeat(timer, confirmations::confirmNext, nanos, nanos, TimeUnit.NANOSECONDS);
        return confirmations;
    }

    /** Returns what removes the stream again. */
    Runnable add(WatchStreamHandle stream) {
        Set<WatchStreamHandle> turn = turns.get(ThreadLocalRandom.current().nextInt(TURNS));
        turn.add(stream);
        return () -> turn.remove(stream);
    }

    private void confirmNext() {
        Set<WatchStreamHandle> turn = turns.get(Math.floorMod(ticks.getAndIncrement(), TURNS));
        if (!turn.isEmpty()) {
            detach(reads.confirm().thenRun(() -> turn.forEach(WatchStreamHandle::notifyProgress)));
        }
    }
}
