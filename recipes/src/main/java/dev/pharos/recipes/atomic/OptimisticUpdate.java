package dev.pharos.recipes.atomic;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.recipes.WriteConflictException;
import dev.pharos.recipes.atomic.OptimisticKey.ReadValue;
import dev.pharos.recipes.internal.contention.FairTurn;
import dev.pharos.recipes.internal.retry.RetryBackoff;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Applies one change to an {@link OptimisticKey}, and repeats it until no other client writes in between. After a few
 * attempts it takes its {@link FairTurn}. One attempt is under way at a time.
 */
final class OptimisticUpdate {
    private static final int MAX_ATTEMPTS = 100;
    private static final Duration MAX_DELAY = Duration.ofMillis(100);

    private final OptimisticKey key;
    private final UnaryOperator<Optional<Bytes>> transform;
    private final RetryBackoff backoff = new RetryBackoff(MAX_DELAY);
    private final FairTurn turn;
    private int attempts;
    private boolean isAdditionRefused;

    OptimisticUpdate(OptimisticKey key, UnaryOperator<Optional<Bytes>> transform) {
        this.key = key;
        this.transform = transform;
        this.turn = new FairTurn(key.client());
    }

    /** Fails with {@link WriteConflictException} if clients that ignore turns were faster at every attempt. */
    CompletableFuture<Void> start() {
        CompletableFuture<Void> updated = key.readCached().thenCompose(this::attempt);
        return updated.exceptionally(reportedBelow -> null)
                .thenCompose(done -> turn.end())
                .thenCompose(ended -> updated);
    }

    /**
     * Like {@link #start}, for a change that adds a number to a counter. A member of Pharos does that without
     * conflicts. The change is then only applied to the old value for the sake of its results.
     */
    CompletableFuture<Void> add(long addend) {
        return key.readCached().thenCompose(known -> add(addend, known));
    }

    private CompletableFuture<Void> add(long addend, ReadValue known) {
        if (attempts == FairTurn.ATTEMPTS_WITHOUT_TURN
                || !key.client().hasOwnCalls()
                || !OptimisticKey.canAddTo(known)) {
            return start();
        }
        return key.add(addend, known).exceptionallyCompose(this::noteRefusal).thenCompose(sum -> {
            if (sum.isPresent()) {
                Optional<Bytes> unused = transform.apply(Optional.of(OptimisticKey.encode(sum.getAsLong() - addend)));
                return done();
            } else if (isAdditionRefused) {
                return start();
            }
            attempts++;
            return backoff.next().thenCompose(elapsed -> key.read()).thenCompose(current -> add(addend, current));
        });
    }

    /** An older member does not know the call, and none accepts a very long key. */
    private CompletableFuture<OptionalLong> noteRefusal(Throwable failure) {
        isAdditionRefused = CompletionCause.of(failure) instanceof CallFailedException call
                && call.outcome() == CallFailedException.Outcome.NOT_APPLIED
                && call.isRefusal();
        return isAdditionRefused
                ? CompletableFuture.completedFuture(OptionalLong.empty())
                : CompletableFuture.failedFuture(failure);
    }

    private CompletableFuture<Void> attempt(ReadValue old) {
        Optional<Bytes> value = transform.apply(old.value());
        return value.equals(old.value())
                ? key.read()
                        .thenCompose(current -> current.modRevision() == old.modRevision() ? done() : retry(current))
                : key.compareAndSet(old, value, turn.conditions(List.of(key.key())))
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
        if (attempts >= FairTurn.ATTEMPTS_WITHOUT_TURN) {
            delay = delay.thenCompose(elapsed -> turn.take(List.of(key.key())));
        } else if (delay.isDone()) {
            return attempt(current);
        }
        return delay.thenCompose(elapsed -> key.read()).thenCompose(this::attempt);
    }
}
