package dev.pharos.agent.compat.consul;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.runtime.http.HttpService.Request;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** The blocking queries that wait for the index of a topic to rise. They need no threads. Belongs to the event loop. */
final class ParkedQueries {
    private final ScheduledExecutorService loop;
    private final Map<Object, Set<Query>> byTopic = new HashMap<>();
    private final AtomicInteger count = new AtomicInteger();

    private record Query(long index, CompletableFuture<Void> woken) {}

    ParkedQueries(ScheduledExecutorService loop) {
        this.loop = loop;
    }

    /** Completes when the topic's index exceeds the client's, or the wait expires. Fails if the client disconnects. */
    CompletableFuture<Void> park(Object topic, ConsulRequest.Wait wait, Request request) {
        CompletableFuture<Void> woken = new CompletableFuture<>();
        Query query = new Query(wait.index(), woken);
        byTopic.computeIfAbsent(topic, first -> new LinkedHashSet<>()).add(query);
        count.incrementAndGet();
        Future<?> timeout =
                loop.schedule(() -> woken.complete(null), wait.time().toNanos(), TimeUnit.NANOSECONDS);
        detach(request.abandoned().thenRun(() -> woken.completeExceptionally(ConsulApi.abandoned())));
        return woken.whenComplete((done, failure) -> {
            timeout.cancel(false);
            count.decrementAndGet();
            byTopic.computeIfPresent(
                    topic, (same, queries) -> queries.remove(query) && queries.isEmpty() ? null : queries);
        });
    }

    void wake(Object topic, long index) {
        byTopic.getOrDefault(topic, Set.of()).stream()
                .filter(query -> query.index() < index || index == Long.MAX_VALUE)
                .toList()
                .forEach(query -> query.woken().complete(null));
    }

    void wakeAll(Predicate<Object> topics, long index) {
        byTopic.keySet().stream().filter(topics).toList().forEach(topic -> wake(topic, index));
    }

    boolean isWaitedFor(Object topic) {
        return byTopic.containsKey(topic);
    }

    /** Thread-safe. */
    int size() {
        return count.get();
    }
}
