package dev.pharos.agent.etcd;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.runtime.budget.TokenBucket;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the rate at which the agent resets streams on the connection that all its clients share. A member regards many
 * resets as a flood (CVE-2023-44487): it reads the connection slowly, and closes it after 100,000 in ten seconds.
 *
 * <p>A reset cannot wait, because a cancelled call must not acquire a lock. Instead, new calls and watches wait while
 * there have been too many resets. The local connections then take turns, so the backlog of one does not delay the
 * others. Owned by the event loop.
 */
final class ResetThrottle {
    /** The burst, ten seconds at this rate, and all calls that can be open at once stay below the member's limit. */
    static final int RESETS_PER_SECOND = 4_000;

    static final int BURST = 2_000;

    /** The debt shrinks at this rate of starts, even if each of them ends in a reset. */
    static final int THROTTLED_STARTS_PER_SECOND = RESETS_PER_SECOND / 2;

    private static final int MAX_DEBT = 10 * RESETS_PER_SECOND;

    /** Makes up for the delays of a busy event loop. */
    private static final int THROTTLED_BURST = 50;

    private final ScheduledExecutorService loop;
    private final LongSupplier clock;
    private final TokenBucket resets;
    private final TokenBucket throttledStarts;

    /** The connections in the order of their turns, each with its waiting calls in the order of their arrival. */
    private final Map<SocketAddress, Map<Object, Runnable>> waiting = new LinkedHashMap<>();

    private boolean isScheduled;
    private long resetCount;

    /** @param clock returns nanoseconds */
    ResetThrottle(ScheduledExecutorService loop, LongSupplier clock) {
        this.loop = loop;
        this.clock = clock;
        this.resets = new TokenBucket(BURST, 1e9 / RESETS_PER_SECOND, clock.getAsLong());
        this.throttledStarts = new TokenBucket(THROTTLED_BURST, 1e9 / THROTTLED_STARTS_PER_SECOND, clock.getAsLong());
    }

    void onReset() {
        resetCount++;
        long now = clock.getAsLong();
        if (resets.available(now) > -MAX_DEBT) {
            resets.take(1, now);
        }
    }

    long resetCount() {
        return resetCount;
    }

    /** Runs an action that may open a stream, now or when it is the client's turn. A call has one at a time. */
    void submit(SocketAddress client, Object call, Runnable action) {
        if (waiting.isEmpty() && resets.available(clock.getAsLong()) > 0) {
            action.run();
        } else {
            waiting.computeIfAbsent(client, first -> new LinkedHashMap<>()).put(call, action);
            schedule();
        }
    }

    /** Drops the waiting action of a call, if there is one. */
    void withdraw(SocketAddress client, Object call) {
        waiting.computeIfPresent(client, (same, calls) -> {
            calls.remove(call);
            return calls.isEmpty() ? null : calls;
        });
    }

    private void schedule() {
        if (!isScheduled && !waiting.isEmpty()) {
            isScheduled = true;
            detach(loop.schedule(this::runWaiting, 1, TimeUnit.MILLISECONDS));
        }
    }

    private void runWaiting() {
        isScheduled = false;
        schedule();
        long now = clock.getAsLong();
        int guaranteed = (int) throttledStarts.available(now);
        throttledStarts.take(guaranteed, now);
        for (int left = Math.max(guaranteed, (int) resets.available(now)); left > 0 && !waiting.isEmpty(); left--) {
            takeNext().run();
        }
    }

    private Runnable takeNext() {
        Map.Entry<SocketAddress, Map<Object, Runnable>> client = removeFirst(waiting);
        Runnable action = removeFirst(client.getValue()).getValue();
        if (!client.getValue().isEmpty()) {
            waiting.put(client.getKey(), client.getValue());
        }
        return action;
    }

    private static <K, V> Map.Entry<K, V> removeFirst(Map<K, V> map) {
        Map.Entry<K, V> first = Map.Entry.copyOf(map.entrySet().iterator().next());
        map.remove(first.getKey());
        return first;
    }
}
