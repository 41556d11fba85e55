package dev.pharos.raft.node;

import dev.pharos.raft.core.RaftCore;
import dev.pharos.raft.error.NotLeaderException;
import dev.pharos.raft.error.OverloadedException;
import dev.pharos.raft.error.RaftException;
import dev.pharos.raft.model.Payload;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The linearizable reads that wait for their index, and then for the state machine to apply it. All reads that arrive
 * in one turn of the raft loop share a request to the core, and only one request is open at a time. A request without a
 * response is retried with the same context. A response to any of the copies is valid, because each was sent after the
 * reads arrived. A context is never used for two requests. Owned by the raft loop.
 */
final class PendingReads {
    private record Read(long deadlineTick, CompletableFuture<Long> future) {}

    private record Granted(long index, List<Read> reads) {}

    private static final int CONTEXT_BYTES = 16;

    /** Distinguishes this run of this member from all others. */
    private final long nonce;

    private final int capacity;
    private final int timeoutTicks;
    private final int retryTicks;
    private long requestCount;

    private final ArrayDeque<Read> waiting = new ArrayDeque<>();
    private ArrayDeque<Read> asked = new ArrayDeque<>();
    private @Nullable Payload openContext;
    private boolean askNow;
    private long askedAtTick;
    private int grantedReads;
    private final PriorityQueue<Granted> granted = new PriorityQueue<>(Comparator.comparingLong(Granted::index));

    PendingReads(long nonce, NodeOptions options, int retryTicks) {
        this.nonce = nonce;
        this.capacity = options.maxPendingProposals();
        this.timeoutTicks = options.timeoutTicks();
        this.retryTicks = retryTicks;
    }

    void add(CompletableFuture<Long> future, long nowTick) {
        if (waiting.size() + asked.size() + grantedReads >= capacity) {
            future.completeExceptionally(new OverloadedException("too many pending reads"));
        } else {
            waiting.addLast(new Read(nowTick + timeoutTicks, future));
        }
    }

    /** Sends a request for all waiting reads. An open request is only repeated if it is due. */
    void ask(RaftCore core, long nowTick) {
        if (openContext == null && !waiting.isEmpty()) {
            openContext = nextContext();
            asked = new ArrayDeque<>(waiting);
            waiting.clear();
            askNow = true;
        }
        if (openContext != null && askNow && core.readIndex(openContext).isEmpty()) {
            askNow = false;
            askedAtTick = nowTick;
        }
    }

    private Payload nextContext() {
        requestCount++;
        return Payload.wrap(ByteBuffer.allocate(CONTEXT_BYTES)
                .putLong(nonce)
                .putLong(requestCount)
                .array());
    }

    void grant(Payload context, long index) {
        if (openContext != null && openContext.equals(context)) {
            granted.add(new Granted(index, List.copyOf(asked)));
            grantedReads += asked.size();
            asked.clear();
            openContext = null;
        }
    }

    /** Repeats the open request, which may have been lost with the old leader. */
    void leaderChanged() {
        askNow = true;
    }

    void tick(long nowTick) {
        if (nowTick - askedAtTick >= retryTicks) {
            askNow = true;
        }
        expire(asked, nowTick);
        expire(waiting, nowTick);
        if (asked.isEmpty()) {
            openContext = null;
        }
        granted.removeIf(group -> expireGranted(group, nowTick));
    }

    private static void expire(ArrayDeque<Read> reads, long nowTick) {
        while (!reads.isEmpty() && reads.getFirst().deadlineTick() <= nowTick) {
            reads.removeFirst()
                    .future()
                    .completeExceptionally(new NotLeaderException("timed out waiting for the read index"));
        }
    }

    /** Fails the reads of a group if the state machine hasn't applied their index when the last of them times out. */
    private boolean expireGranted(Granted group, long nowTick) {
        List<Read> reads = group.reads();
        if (reads.get(reads.size() - 1).deadlineTick() > nowTick) {
            return false;
        }
        grantedReads -= reads.size();
        OverloadedException reason =
                new OverloadedException("timed out waiting for the state machine to apply the read index");
        reads.forEach(read -> read.future().completeExceptionally(reason));
        return true;
    }

    /** Completes the reads whose index the state machine has applied. */
    void applied(long index) {
        while (!granted.isEmpty() && granted.peek().index() <= index) {
            Granted ready = granted.remove();
            grantedReads -= ready.reads().size();
            // The callers may read at once, on this thread.
            ActorPool.shareWork();
            ready.reads().forEach(read -> read.future().complete(ready.index()));
        }
    }

    void failAll(RaftException reason) {
        List<Read> all = new ArrayList<>(waiting);
        all.addAll(asked);
        granted.forEach(group -> all.addAll(group.reads()));
        waiting.clear();
        asked.clear();
        granted.clear();
        grantedReads = 0;
        all.forEach(read -> read.future().completeExceptionally(reason));
    }
}
