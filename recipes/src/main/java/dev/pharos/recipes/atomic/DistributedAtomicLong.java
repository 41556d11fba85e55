package dev.pharos.recipes.atomic;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.InvalidValueException;
import dev.pharos.wire.value.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * A distributed counter: a {@code long} that many processes update atomically. The initial value is 0. The methods have
 * the same names as in Apache Curator's recipe, but they retry until they succeed, and return plain values.
 *
 * <pre>{@code
 * long ticket = DistributedAtomicLong.of(client, "app/tickets").increment();
 * }</pre>
 *
 * <p><b>Guarantee.</b> Each update is applied exactly once, even if servers fail or a response is lost, and no two
 * calls of {@link #increment} return the same number.
 *
 * <p><b>Limits.</b> The limits of {@link DistributedAtomicValue} apply. On a Pharos cluster, concurrent additions from
 * all processes share disk syncs. On etcd, processes that update the counter continuously take turns. In both cases,
 * the updates of threads that share one instance are batched into one write.
 *
 * <p>The key stores the number in decimal digits. This class is thread-safe.
 */
public final class DistributedAtomicLong {
    private final String key;
    private final DistributedAtomicValue<Long> value;

    private DistributedAtomicLong(Client client, String key) {
        this.key = key;
        this.value = new DistributedAtomicValue<>(client, key, OptimisticKey::encode, this::read);
    }

    public static DistributedAtomicLong of(Client client, String key) {
        return new DistributedAtomicLong(client, key);
    }

    private long read(Bytes bytes) {
        try {
            return Long.parseLong(bytes.toUtf8());
        } catch (NumberFormatException invalid) {
            throw new InvalidValueException(key + " is not a counter; its value is " + bytes, invalid);
        }
    }

    public long get() {
        return Futures.await(getAsync());
    }

    /** Asynchronous variant of {@link #get}. */
    public CompletableFuture<Long> getAsync() {
        return value.getAsync()
                .thenApply(current -> current.map(VersionedValue::value).orElse(0L));
    }

    /**
     * Adds a number, which may be negative.
     *
     * @return the new value
     * @throws ArithmeticException if the new value would overflow; nothing is written then
     */
    public long add(long number) {
        return Futures.await(addAsync(number));
    }

    /** Asynchronous variant of {@link #add}. */
    public CompletableFuture<Long> addAsync(long number) {
        return value.addAsync(number, 0L, old -> Math.addExact(old, number));
    }

    /** Adds one, and returns the new value. No other call returns the same number. */
    public long increment() {
        return add(1);
    }

    /** Subtracts one, and returns the new value. */
    public long decrement() {
        return add(-1);
    }

    /** Subtracts a number, and returns the new value; see {@link #add}. */
    public long subtract(long number) {
        return Futures.await(value.addAsync(-number, 0L, old -> Math.subtractExact(old, number)));
    }

    /** Sets the counter if it has the expected value, and returns whether the counter was set. */
    public boolean compareAndSet(long expected, long newValue) {
        return value.setIf(current -> current.orElse(0L) == expected, newValue);
    }

    /** Sets the counter if its key doesn't exist, and returns whether it did so. */
    public boolean initialize(long initialValue) {
        return value.initialize(initialValue);
    }

    /** Sets the counter, whatever its value is. */
    public void forceSet(long newValue) {
        value.forceSet(newValue);
    }

    /** Sets the counter to 0, by deleting its key. */
    public void reset() {
        value.delete();
    }

    /** Calls the listener with the current value and then with each later value, in order. */
    public Subscription addListener(LongConsumer listener) {
        return value.addListener(
                current -> listener.accept(current.map(VersionedValue::value).orElse(0L)));
    }

    @Override
    public String toString() {
        return "DistributedAtomicLong[" + key + "]";
    }
}
