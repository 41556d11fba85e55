package dev.pharos.recipes.queue;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.InternalClients;
import dev.pharos.client.metrics.RecipeMeter;
import dev.pharos.recipes.session.InternalSessions;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Reports the sizes of the queues that a session has used, until it ends. Producers do so too, since all workers may be
 * down.
 */
final class QueueGauges {
    private static final long INTERVAL_SECONDS = 5;
    private static final int MAX_QUEUES = 100;

    @GuardedBy("this")
    private final Set<String> names = new HashSet<>();

    static void add(QueueContext queue) {
        if (queue.telemetry().hasMetrics()
                && InternalSessions.attachments(queue.session())
                        .get(QueueGauges.class, QueueGauges::new)
                        .isNew(queue.keys().name())) {
            queue.telemetry().record(RecipeMeter.QUEUE_FAILURES, 0);
            sample(queue);
        }
    }

    private synchronized boolean isNew(String name) {
        return names.size() < MAX_QUEUES && names.add(name);
    }

    private static void sample(QueueContext queue) {
        if (queue.session().isEnded()) {
            return;
        }
        whenDone(queue.sizes(), (sizes, failure) -> {
            CompletableFuture.delayedExecutor(
                            INTERVAL_SECONDS,
                            TimeUnit.SECONDS,
                            InternalClients.dispatcher(queue.client()).serialExecutor())
                    .execute(() -> sample(queue));
            if (failure == null) {
                queue.telemetry().record(RecipeMeter.QUEUE_DEPTH, sizes.unfinished());
                queue.telemetry().record(RecipeMeter.QUEUE_DEAD_LETTERS, sizes.dead());
            }
        });
    }
}
