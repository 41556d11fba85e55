package dev.pharos.recipes.atomic;

import dev.pharos.recipes.WriteConflictException;
import dev.pharos.recipes.atomic.OptimisticKey.ReadValue;
import dev.pharos.recipes.internal.retry.RetryBackoff;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Applies one change to an {@link OptimisticKey}, and repeats it until no other client writes in between. One attempt
 * is under way at a time.
 */
final class OptimisticUpdate {
    private static final int MAX_ATTEMPTS = 100;
    private static final Duration MAX_DELAY = Duration.ofMillis(100);

    private final OptimisticKey key;
    private final UnaryOperator<Optional<Bytes>> transform;
    private final RetryBackoff backoff = new RetryBackoff(MAX_DELAY);
    private int attempts;

    OptimisticUpdate(OptimisticKey key, UnaryOperator<Optional<Bytes>> transform) {
        this.key = key;
        this.transform = transform;
    }

    /** Fails with {@link WriteConflictException} if other clients were faster at every attempt. */
    CompletableFuture<Void> start() {
        return key.readCached().thenCompose(this::attempt);
    }

    private CompletableFuture<Void> attempt(ReadValue old) {
        Optional<Bytes> value = transform.apply(old.value());
        return value.equals(old.value())
                ? key.read()
                        .thenCompose(current -> current.modRevision() == old.modRevision() ? done() : retry(current))
                : key.compareAndSet(old, value)
                        .thenCompose(result -> result.succeeded() ? done() : retry(result.current()));
    }

    private static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Void> retry(ReadValue current) {
        attempts++;
        if (attempts == MAX_ATTEMPTS) {
            return CompletableFuture.failedFuture(new WriteConflictException(List.of(key.key()), attempts));
        }
        CompletableFuture<Void> delay = backoff.next();
        return delay.isDone()
                ? attempt(current)
                : delay.thenCompose(elapsed -> key.read()).thenCompose(this::attempt);
    }
}
