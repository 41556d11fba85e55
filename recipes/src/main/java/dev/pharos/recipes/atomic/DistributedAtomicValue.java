package dev.pharos.recipes.atomic;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.model.Subscription;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.recipes.WriteConflictException;
import dev.pharos.recipes.atomic.OptimisticKey.ReadValue;
import dev.pharos.recipes.internal.contention.FairTurn;
import dev.pharos.recipes.internal.retry.RetryBackoff;
import dev.pharos.recipes.internal.retry.RetryingCommitter;
import dev.pharos.recipes.internal.retry.Timeouts;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.DurationText;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A value that is stored under one key, and that many processes read and update atomically.
 *
 * <pre>{@code
 * DistributedAtomicValue<String> title = DistributedAtomicValue.ofString(client, "app/title");
 * title.updateAndGet("", old -> old + "!");
 * }</pre>
 *
 * <p><b>Guarantee.</b> Reads and updates are linearizable. An update is applied exactly once, even if servers fail or a
 * response is lost ({@link RetryingCommitter}).
 *
 * <p><b>Limits.</b> A {@link CallOutcomeUnknownException} means that it is no longer possible to determine whether an
 * update was applied. The outcome is also unknown after an interrupt. An update that conflicts repeatedly is given a
 * turn, during which other updates wait. Clients that write the key without these recipes do not wait. If such clients
 * modify the key before each of 100 attempts, the update fails with {@link WriteConflictException}.
 *
 * <p>The key contains only the value, so any client can read and write it. This class is thread-safe.
 */
public final class DistributedAtomicValue<T> {

    private final OptimisticKey key;
    private final UpdateBatcher batcher = new UpdateBatcher();
    private final Function<? super T, Bytes> encoder;
    private final Function<Bytes, ? extends T> decoder;

    /**
     * Creates an atomic value of any type.
     *
     * @param encoder encodes the value for the store
     * @param decoder decodes the stored bytes. Its exceptions are propagated to the caller
     */
    public DistributedAtomicValue(
            Client client, String key, Function<? super T, Bytes> encoder, Function<Bytes, ? extends T> decoder) {
        this.key = new OptimisticKey(client, Bytes.fromUtf8(key));
        this.encoder = encoder;
        this.decoder = decoder;
    }

    public static DistributedAtomicValue<String> ofString(Client client, String key) {
        return new DistributedAtomicValue<>(client, key, Bytes::fromUtf8, Bytes::toUtf8);
    }

    public Optional<VersionedValue<T>> get() {
        return Futures.await(getAsync());
    }

    /** Asynchronous variant of {@link #get}. */
    public CompletableFuture<Optional<VersionedValue<T>>> getAsync() {
        return key.read()
                .thenApply(current -> current.value()
                        .map(bytes -> new VersionedValue<>(decoder.apply(bytes), current.modRevision())));
    }

    /**
     * Writes the value, unless the key was written or deleted after the given revision.
     *
     * @param revision the revision of the current value, as returned by {@link #get}, or 0 if there is no value
     * @return whether the value was written
     */
    public boolean setIfRevision(long revision, T value) {
        return Futures.await(setIfRevisionAsync(revision, value));
    }

    /** Asynchronous variant of {@link #setIfRevision}. */
    public CompletableFuture<Boolean> setIfRevisionAsync(long revision, T value) {
        Optional<Bytes> bytes = Optional.of(encoder.apply(value));
        return key.readCached()
                .thenCompose(latest ->
                        latest.modRevision() == revision ? CompletableFuture.completedFuture(latest) : key.read())
                .thenCompose(latest -> latest.modRevision() == revision
                        ? key.compareAndSet(latest, bytes).thenApply(OptimisticKey.WriteResult::succeeded)
                        : CompletableFuture.completedFuture(false));
    }

    /** Writes the value if the current value equals the expected value, and returns whether it was written. */
    public boolean compareAndSet(T expected, T value) {
        return setIf(Optional.of(expected)::equals, value);
    }

    /** Writes the value if the key does not exist, and returns whether the value was written. */
    public boolean initialize(T value) {
        return setIfRevision(0, value);
    }

    /** Writes the value unconditionally, even if the current value cannot be decoded. */
    public void forceSet(T value) {
        Optional<Bytes> bytes = Optional.of(encoder.apply(value));
        Futures.await(batcher.apply(old -> bytes));
    }

    /** The predicate may be evaluated several times. The last evaluation determines the result. */
    boolean setIf(Predicate<Optional<T>> isExpected, T value) {
        AtomicBoolean matched = new AtomicBoolean();
        compute(current -> {
            matched.set(isExpected.test(current));
            return matched.get() ? Optional.of(value) : current;
        });
        return matched.get();
    }

    /**
     * Atomically replaces the value with the result of a function. Concurrent updates through the same instance are
     * batched into one write, and other clients see only the final result of the batch.
     *
     * @param initial the value to pass to the function if the key does not exist
     * @param change the function, which may be called several times. It must be fast, because other updates wait for
     *     it. If the function throws, the exception is propagated to the caller, and nothing is written.
     * @return the new value
     */
    public T updateAndGet(T initial, UnaryOperator<T> change) {
        return Futures.await(updateAndGetAsync(initial, change));
    }

    /** Asynchronous variant of {@link #updateAndGet}. An update that is cancelled while queued is not applied. */
    public CompletableFuture<T> updateAndGetAsync(T initial, UnaryOperator<T> change) {
        return addAsync(0, initial, change);
    }

    /**
     * Atomically replaces the value with the result of a function, where an empty {@code Optional} means that the key
     * does not exist. The function can therefore also delete the value, or update the value only if it exists.
     *
     * @return the new value
     */
    public Optional<T> compute(UnaryOperator<Optional<T>> change) {
        return Futures.await(computeAsync(change));
    }

    /** Asynchronous variant of {@link #compute}. An update that is cancelled while queued is not applied. */
    public CompletableFuture<Optional<T>> computeAsync(UnaryOperator<Optional<T>> change) {
        CompletableFuture<Optional<Bytes>> updated =
                batcher.apply(old -> change.apply(old.map(decoder)).map(encoder));
        return Futures.propagateCancellation(updated, updated.thenApply(value -> value.map(decoder)));
    }

    /** @param addend if it is not 0, the change adds this number to a counter and does nothing else */
    CompletableFuture<T> addAsync(long addend, T initial, UnaryOperator<T> change) {
        CompletableFuture<Optional<Bytes>> updated = batcher.add(addend, old -> {
            T next = change.apply(old.<T>map(decoder).orElse(initial));
            return Optional.of(encoder.apply(Objects.requireNonNull(next, "the update function returned null")));
        });
        return Futures.propagateCancellation(updated, updated.thenApply(value -> decoder.apply(value.orElseThrow())));
    }

    /** Deletes the value. */
    public void delete() {
        Futures.await(deleteAsync());
    }

    /** Asynchronous variant of {@link #delete}. */
    public CompletableFuture<Void> deleteAsync() {
        return batcher.apply(old -> Optional.empty()).thenApply(done -> null);
    }

    /**
     * Calls the listener with the current value and then with each later value, in order. A deletion is reported as an
     * empty {@code Optional}.
     */
    public Subscription addListener(Consumer<Optional<VersionedValue<T>>> listener) {
        return watch(WatchOptions.key(key.key()), pair -> listener.accept(toValue(pair)), clientClosed -> {});
    }

    /**
     * Reports the current pair of the key and each later one.
     *
     * @param onEnd called with the reason if the watch ends
     */
    private Subscription watch(
            WatchOptions options, Consumer<Optional<KeyValue>> listener, Consumer<CallFailedException> onEnd) {
        WatchListener events = new WatchListener() {
            @Override
            public void onEvents(WatchBatch batch) {
                if (batch.origin() == Origin.SNAPSHOT && batch.events().isEmpty()) {
                    listener.accept(Optional.empty());
                }
                for (WatchEvent event : batch.events()) {
                    listener.accept(event.isPut() ? Optional.of(event.keyValue()) : Optional.empty());
                }
            }

            @Override
            public void onEnd(CallFailedException reason) {
                onEnd.accept(reason);
            }
        };
        return key.client().watchAsync(options.withInitialState(), events)::close;
    }

    private Optional<VersionedValue<T>> toValue(Optional<KeyValue> pair) {
        return pair.map(current -> new VersionedValue<>(decoder.apply(current.value()), current.modRevision()));
    }

    /**
     * Waits until the value matches a condition. The condition receives an empty {@code Optional} if there is no value.
     *
     * @return false if the timeout elapsed
     * @throws CallFailedException if no server responds within the timeout
     */
    public boolean awaitValue(Predicate<Optional<VersionedValue<T>>> condition, Duration timeout)
            throws InterruptedException {
        if (Timeouts.await(timeout, () -> awaitValueAsync(condition))) {
            return true;
        }
        // The watch may not have started yet, or may have lost its server.
        try {
            return condition.test(Futures.awaitInterruptibly(getAsync()));
        } catch (CallFailedException failure) {
            throw failure.withContext("the value of " + key.key() + " was not read within " + DurationText.of(timeout));
        }
    }

    /** Returns a future that completes with the first matching value, which may be the current value. */
    public CompletableFuture<Optional<VersionedValue<T>>> awaitValueAsync(
            Predicate<Optional<VersionedValue<T>>> condition) {
        CompletableFuture<Optional<VersionedValue<T>>> result = new CompletableFuture<>();
        Subscription subscription = watch(
                WatchOptions.key(key.key()).failOnRejection(),
                pair -> {
                    try {
                        Optional<VersionedValue<T>> value = toValue(pair);
                        if (condition.test(value)) {
                            result.complete(value);
                        }
                    } catch (RuntimeException unreadable) {
                        result.completeExceptionally(unreadable);
                    }
                },
                result::completeExceptionally);
        whenDone(result, (value, failure) -> subscription.close());
        return result;
    }

    @Override
    public String toString() {
        return "DistributedAtomicValue[" + key.key() + "]";
    }

    /**
     * Batches this process's concurrent changes of one key. Changes that arrive while a write is in flight are applied
     * together by the next write, so threads of one process don't conflict with each other. Thread-safe.
     */
    private final class UpdateBatcher {
        private static final int MAX_PENDING = 100_000;

        /** The sum of a full batch then stays below 2^61, as members require. */
        private static final long MAX_ADDEND = 1L << 44;

        @GuardedBy("this")
        private List<PendingUpdate> pending = new ArrayList<>();

        @GuardedBy("this")
        private boolean writing;

        /** Completes with the new value. If the change throws, the future fails and the value is unchanged. */
        CompletableFuture<Optional<Bytes>> apply(UnaryOperator<Optional<Bytes>> transform) {
            return add(0, transform);
        }

        /** Like {@link #apply}, for a change of a counter that adds this number and does nothing else. */
        CompletableFuture<Optional<Bytes>> add(long addend, UnaryOperator<Optional<Bytes>> transform) {
            PendingUpdate update = new PendingUpdate(transform, addend);
            synchronized (this) {
                if (pending.size() == MAX_PENDING) {
                    throw new IllegalStateException(
                            "too many pending updates of " + key.key() + "; the limit is " + MAX_PENDING);
                }
                pending.add(update);
                if (writing) {
                    return update.result;
                }
                writing = true;
            }
            writeNext();
            return update.result;
        }

        private void writeNext() {
            List<PendingUpdate> batch = takePending();
            if (!batch.isEmpty()) {
                OptimisticUpdate write = new OptimisticUpdate(value -> applyAll(batch, value));
                long sum = batch.stream().allMatch(PendingUpdate::isAddition)
                        ? batch.stream().mapToLong(update -> update.addend).sum()
                        : 0;
                whenDone((sum == 0 ? write.start() : write.add(sum)), (ignored, failure) -> {
                    // Starts the next batch first, because callbacks of this one may take long.
                    writeNext();
                    batch.forEach(update -> update.complete(failure));
                });
            }
        }

        private synchronized List<PendingUpdate> takePending() {
            List<PendingUpdate> batch = pending;
            batch.removeIf(update -> update.result.isDone());
            pending = new ArrayList<>();
            writing = !batch.isEmpty();
            return batch;
        }

        private static Optional<Bytes> applyAll(List<PendingUpdate> batch, Optional<Bytes> value) {
            Optional<Bytes> current = value;
            for (PendingUpdate update : batch) {
                current = update.apply(current);
            }
            return current;
        }

        /** One pending change and its result. Owned by its batch. */
        private static final class PendingUpdate {
            final CompletableFuture<Optional<Bytes>> result = new CompletableFuture<>();
            private final UnaryOperator<Optional<Bytes>> transform;
            private final long addend;
            private Optional<Bytes> after = Optional.empty();
            private @Nullable RuntimeException exception;

            PendingUpdate(UnaryOperator<Optional<Bytes>> transform, long addend) {
                this.transform = transform;
                this.addend = addend;
            }

            boolean isAddition() {
                return addend != 0 && addend <= MAX_ADDEND && addend >= -MAX_ADDEND;
            }

            /**
             * Returns the new value. If the change throws, the value stays as it was for the other changes of the
             * batch.
             */
            Optional<Bytes> apply(Optional<Bytes> before) {
                try {
                    after = transform.apply(before);
                    exception = null;
                    return after;
                } catch (RuntimeException failure) {
                    exception = failure;
                    return before;
                }
            }

            /** Completes the result with that of the last attempt, or with the failure of the whole batch. */
            void complete(@Nullable Throwable failure) {
                Throwable reason = failure == null ? exception : failure;
                if (reason == null) {
                    result.complete(after);
                } else {
                    result.completeExceptionally(reason);
                }
            }
        }
    }

    /**
     * Applies one change to an {@link OptimisticKey}, and retries until no other client writes in between. After a few
     * attempts, the update takes a {@link FairTurn}. One attempt is in flight at a time.
     */
    private final class OptimisticUpdate {
        private static final int MAX_ATTEMPTS = 100;
        private static final Duration MAX_DELAY = Duration.ofMillis(100);

        private final UnaryOperator<Optional<Bytes>> transform;
        private final RetryBackoff backoff = new RetryBackoff(MAX_DELAY);
        private final FairTurn turn = new FairTurn(key.client());
        private int attempts;
        private boolean isAdditionRejected;

        OptimisticUpdate(UnaryOperator<Optional<Bytes>> transform) {
            this.transform = transform;
        }

        /** Fails with {@link WriteConflictException} if clients that ignore turns were faster at every attempt. */
        CompletableFuture<Void> start() {
            CompletableFuture<Void> updated = key.readCached().thenCompose(this::attempt);
            return updated.exceptionally(reportedBelow -> null)
                    .thenCompose(done -> turn.end())
                    .thenCompose(ended -> updated);
        }

        /**
         * Like {@link #start}, for a change that adds a number to a counter. A Pharos member adds without conflicts.
         * The change is then applied to the old value only to compute the callers' results.
         */
        CompletableFuture<Void> add(long addend) {
            return key.readCached().thenCompose(known -> add(addend, known));
        }

        private CompletableFuture<Void> add(long addend, ReadValue known) {
            if (attempts == FairTurn.ATTEMPTS_WITHOUT_TURN
                    || !InternalClients.recipeRpc(key.client()).supportsExtensions()
                    || !OptimisticKey.canAddTo(known)) {
                return start();
            }
            return key.add(addend, known)
                    .exceptionallyCompose(this::noteRejection)
                    .thenCompose(sum -> {
                        if (sum.isPresent()) {
                            Optional<Bytes> unused =
                                    transform.apply(Optional.of(OptimisticKey.encode(sum.getAsLong() - addend)));
                            return done();
                        } else if (isAdditionRejected) {
                            return start();
                        }
                        attempts++;
                        return backoff.next()
                                .thenCompose(elapsed -> key.read())
                                .thenCompose(current -> add(addend, current));
                    });
        }

        /** An older member does not implement the RPC, and every member rejects it for a very long key. */
        private CompletableFuture<OptionalLong> noteRejection(Throwable failure) {
            isAdditionRejected = CompletionCause.of(failure) instanceof CallFailedException call
                    && call.outcome() == CallFailedException.Outcome.NOT_APPLIED
                    && call.isRejection();
            return isAdditionRejected
                    ? CompletableFuture.completedFuture(OptionalLong.empty())
                    : CompletableFuture.failedFuture(failure);
        }

        private CompletableFuture<Void> attempt(ReadValue old) {
            Optional<Bytes> value = transform.apply(old.value());
            return value.equals(old.value())
                    ? key.read()
                            .thenCompose(
                                    current -> current.modRevision() == old.modRevision() ? done() : retry(current))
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
}
