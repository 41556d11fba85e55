package dev.pharos.discovery.health;

import dev.pharos.client.model.Subscription;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A listener that gets one state at a time. While it is busy, a newer state replaces the waiting one. Thread-safe. */
final class ConflatingListener implements Subscription {
    private final Consumer<HealthState> consumer;
    private final Executor executor;
    private final AtomicReference<@Nullable HealthState> next = new AtomicReference<>();
    private volatile boolean closed;

    ConflatingListener(Consumer<HealthState> consumer, Executor executor) {
        this.consumer = consumer;
        this.executor = executor;
    }

    void offer(HealthState state) {
        if (next.getAndSet(state) == null) {
            executor.execute(this::deliver);
        }
    }

    private void deliver() {
        HealthState latest = next.getAndSet(null);
        if (latest != null && !closed) {
            consumer.accept(latest);
        }
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
    }
}
