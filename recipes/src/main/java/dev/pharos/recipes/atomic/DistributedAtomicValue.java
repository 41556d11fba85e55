package dev.pharos.recipes.atomic;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.model.Subscription;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.recipes.WriteConflictException;
import dev.pharos.recipes.internal.retry.RetryingCommitter;
import dev.pharos.recipes.internal.retry.Timeouts;
import dev.pharos.wire.internal.DurationText;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A value under one key that many programs read and change atomically.
 *
 * <pre>{@code
 * DistributedAtomicValue<String> title = DistributedAtomicValue.ofString(client, "app/title");
 * title.updateAndGet("", old -> old + "!");
 * }</pre>
 *
 * <p><b>Guarantee.</b> Reads and changes are linearizable. A change is applied exactly once, even if servers fail or a
 * response is lost ({@link RetryingCommitter}).
 *
 * <p><b>Limits.</b> {@link CallOutcomeUnknownException} says that nobody can find out any more whether a change was
 * applied; the same is true after an interruption. A change that keeps losing against others gets a turn of its own.
 * Clients that write the key without these recipes ignore turns, and if they change it before each of a hundred
 * attempts, the change fails with {@link WriteConflictException}.
 *
 * <p>The key holds only the value, so any client can read and write it. Thread-safe.
 */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
public final class DistributedAtomicValue<T> {
    private static final System.Logger LOG = System.getLogger(DistributedAtomicValue.class.getName());

    private final OptimisticKey key;
    private final UpdateBatcher batcher;
    private final Function<? super T, Bytes> encoder;
    private final Function<Bytes, ? extends T> decoder;

    /**
     * A value of any type.
     *
     * @param encoder encodes the value for the store
     * @param decoder decodes it; whatever it throws is thrown to callers
     */
    public DistributedAtomicValue(
            Client client, String key, Function<? super T, Bytes> encoder, Function<Bytes, ? extends T> decoder) {
        this.key = new OptimisticKey(client, Bytes.fromUtf8(key));
        this.batcher = new UpdateBatcher(this.key);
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
     * Writes the value, unless somebody else has written or deleted it since.
     *
     * @param revision revision of the current value, as returned by {@link #get}; 0 if there is none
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

    /** Writes the value if the current one equals the expected one, and returns whether it did. */
    public boolean compareAndSet(T expected, T value) {
        return setIf(Optional.of(expected)::equals, value);
    }

    /** Writes the value if there is none, and returns whether it did so. */
    public boolean initialize(T value) {
        return setIfRevision(0, value);
    }

    /** Writes the value, whatever the current one is, even if that cannot be decoded. */
    public void forceSet(T value) {
        Optional<Bytes> bytes = Optional.of(encoder.apply(value));
        Futures.await(batcher.apply(old -> bytes));
    }

    /** The function may run several times; its last run is the one that counts. */
    boolean setIf(Predicate<Optional<T>> isExpected, T value) {
        AtomicBoolean matched = new AtomicBoolean();
        compute(current -> {
            matched.set(isExpected.test(current));
            return matched.get() ? Optional.of(value) : current;
        });
        return matched.get();
    }

    /**
     * Computes the new value from the old one. Concurrent changes through the same object are combined into one write,
     * and others see only its result.
     *
     * @param initial the old value if there is none
     * @param change must be fast, because other changes wait for it, and may be called several times. If it throws, the
     *     caller gets the exception, and nothing is written.
     * @return the new value
     */
    public T updateAndGet(T initial, UnaryOperator<T> change) {
        return Futures.await(updateAndGetAsync(initial, change));
    }

    /** Asynchronous variant of {@link #updateAndGet}. A change that is cancelled before its turn isn't applied. */
    public CompletableFuture<T> updateAndGetAsync(T initial, UnaryOperator<T> change) {
        return addAsync(0, initial, change);
    }

    /**
     * Computes the new value from the old one, where empty means that there is no value: this can also delete the
     * value, or change it only if it exists.
     *
     * @return the new value
     */
    public Optional<T> compute(UnaryOperator<Optional<T>> change) {
        return Futures.await(computeAsync(change));
    }

    /** Asynchronous variant of {@link #compute}. A change that is cancelled before its turn isn't applied. */
    public CompletableFuture<Optional<T>> computeAsync(UnaryOperator<Optional<T>> change) {
        CompletableFuture<Optional<Bytes>> updated =
                batcher.apply(old -> change.apply(old.map(decoder)).map(encoder));
        return Futures.propagateCancellation(updated, updated.thenApply(value -> value.map(decoder)));
    }

    /** @param addend if it is not 0, the change adds this number to a counter and does nothing else */
    CompletableFuture<T> addAsync(long addend, T initial, UnaryOperator<T> change) {
        CompletableFuture<Optional<Bytes>> updated = batcher.add(addend, old -> {
            T next = change.apply(old.<T>map(decoder).orElse(initial));
            return Optional.of(encoder.apply(Objects.requireNonNull(next, "the change returned null")));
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
     * Reports the current value and then each later one, in order; empty after a deletion. If the servers end the
     * watch, that is logged.
     */
    public Subscription addListener(Consumer<Optional<VersionedValue<T>>> listener) {
        return watch(new SingleKeyListener(
                pair -> listener.accept(toValue(pair)),
                reason -> LOG.log(
                        System.Logger.Level.WARNING,
                        "the servers ended the watch of " + key.key() + "; its listener gets no more changes",
                        reason)));
    }

    private Subscription watch(SingleKeyListener keyListener) {
        return key.client().watchAsync(WatchOptions.key(key.key()).withInitialState(), keyListener)::close;
    }

    private Optional<VersionedValue<T>> toValue(Optional<KeyValue> pair) {
        return pair.map(current -> new VersionedValue<>(decoder.apply(current.value()), current.modRevision()));
    }

    /**
     * Waits until the value matches a condition; empty stands for no value.
     *
     * @return false after the timeout
     * @throws CallFailedException if no server answers within the timeout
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
            throw failure.withContext("no value of " + key.key() + " was received within " + DurationText.of(timeout));
        }
    }

    /** Completes with the first value that matches the condition, which may be the current one. */
    public CompletableFuture<Optional<VersionedValue<T>>> awaitValueAsync(
            Predicate<Optional<VersionedValue<T>>> condition) {
        CompletableFuture<Optional<VersionedValue<T>>> result = new CompletableFuture<>();
        SingleKeyListener keyListener = new SingleKeyListener(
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
        Subscription subscription = watch(keyListener);
        result.whenComplete((value, failure) -> subscription.close());
        return result;
    }

    @Override
    public String toString() {
        return "DistributedAtomicValue[" + key.key() + "]";
    }
}
