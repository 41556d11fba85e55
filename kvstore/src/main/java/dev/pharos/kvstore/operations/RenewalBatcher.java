package dev.pharos.kvstore.operations;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Collects the renewals of many clients, so that they share a request to the leader and its confirmation by a quorum.
 * A renewal waits only if a batch has just been sent. Thread-safe.
 */
final class RenewalBatcher {

    private static final long INTERVAL_MILLIS = 100;

    /** Keeps a batch below the size that members accept from each other. */
    private static final int MAX_BATCH = 4096;

    private static final Executor LATER =
            CompletableFuture.delayedExecutor(INTERVAL_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);

    private final Function<List<Long>, CompletionStage<List<Long>>> renewAll;

    /** Guarded by {@code this}, like the next field. Each open stream adds at most one renewal. */
    private List<Renewal> waiting = new ArrayList<>();

    private boolean isPausing;

    private record Renewal(long id, CompletableFuture<Long> ttl) {}

    /** @param renewAll returns a result for each lease, in the same order */
    RenewalBatcher(Function<List<Long>, CompletionStage<List<Long>>> renewAll) {
        this.renewAll = renewAll;
    }

    CompletionStage<Long> renew(long id) {
        Renewal renewal = new Renewal(id, new CompletableFuture<>());
        synchronized (this) {
            waiting.add(renewal);
            if (isPausing) {
                return renewal.ttl();
            }
            isPausing = true;
        }
        sendWaiting();
        return renewal.ttl();
    }

    private void sendWaiting() {
        List<Renewal> due;
        synchronized (this) {
            due = waiting;
            waiting = new ArrayList<>();
            isPausing = !due.isEmpty();
        }
        if (!due.isEmpty()) {
            LATER.execute(this::sendWaiting);
            for (int start = 0; start < due.size(); start += MAX_BATCH) {
                send(due.subList(start, Math.min(due.size(), start + MAX_BATCH)));
            }
        }
    }

    private void send(List<Renewal> batch) {
        renewAll.apply(batch.stream().map(Renewal::id).toList()).whenComplete((ttls, failure) -> {
            for (int i = 0; i < batch.size(); i++) {
                if (failure == null) {
                    batch.get(i).ttl().complete(ttls.get(i));
                } else {
                    batch.get(i).ttl().completeExceptionally(failure);
                }
            }
        });
    }
}
