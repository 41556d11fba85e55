package dev.pharos.recipes.atomic;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.Subscription;
import dev.pharos.wire.value.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * A distributed counter: a {@code long} that many programs change atomically. It starts at 0.
 *
 * <pre>{@code
 * long ticket = DistributedAtomicLong.at(client, "app/tickets").incrementAndGet();
 * }</pre>
 *
 * <p><b>Guarantee.</b> Each change is applied exactly once, even if servers fail or a response is lost, and no two
 * calls of {@link #incrementAndGet} return the same number.
 *
 * <p><b>Limits.</b> As for {@link DistributedAtomicValue}. All writes go to one key, so hundreds of programs that count
 * all the time slow each other down. Threads that share one object don't; their changes are combined into one write.
 *
 * <p>The key holds the number in decimal digits. Thread-safe.
 */
public final class DistributedAtomicLong {
    private final String key;
    private final DistributedAtomicValue<Long> value;

    private DistributedAtomicLong(Client client, String key) {
        this.key = key;
        this.value =
                new DistributedAtomicValue<>(client, key, number -> Bytes.fromUtf8(Long.toString(number)), this::read);
    }

    public static DistributedAtomicLong of(Client client, String key) {
        return new DistributedAtomicLong(client, key);
    }

    private long read(Bytes bytes) {
        try {
            return Long.parseLong(bytes.toUtf8());
        } catch (NumberFormatException invalid) {
            throw new IllegalStateException(key + " is not a counter; its value is " + bytes, invalid);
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
    public long addAndGet(long number) {
        return Futures.await(addAndGetAsync(number));
    }

    /** Asynchronous variant of {@link #addAndGet}. */
    public CompletableFuture<Long> addAndGetAsync(long number) {
        return value.updateAndGetAsync(0L, old -> Math.addExact(old, number));
    }

    /** Adds one. No other call returns the same number. */
    public long incrementAndGet() {
        return addAndGet(1);
    }

    /** Sets the counter to 0. */
    public void reset() {
        value.delete();
    }

    /** Reports the current value and then each later one, in order. */
    public Subscription addListener(LongConsumer listener) {
        return value.addListener(
                current -> listener.accept(current.map(VersionedValue::value).orElse(0L)));
    }

    @Override
    public String toString() {
        return "DistributedAtomicLong[" + key + "]";
    }
}
