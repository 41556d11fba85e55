package dev.pharos.recipes.internal.retry;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Timeout arithmetic, and a blocking wait with a timeout. */
public final class Timeouts {
    private static final Duration MAX = Duration.ofNanos(Long.MAX_VALUE);

    private Timeouts() {}

    /**
     * Finds out why a caller got no response within its timeout: reads a key, and throws the failure of that read.
     *
     * @param context the message starts with this
     * @throws CallFailedException if no server responds, or the servers reject the read
     */
    public static void requireReachable(Client client, Bytes key, String context) {
        try {
            client.kv().get(key);
        } catch (CallFailedException unanswered) {
            throw unanswered.withContext(context);
        }
    }

    /**
     * Waits until a future completes. After the timeout, and if the thread is interrupted, the future is cancelled.
     *
     * @param start starts the operation
     * @return false after the timeout
     * @throws IllegalArgumentException if the timeout is negative; then nothing is started
     */
    public static boolean await(Duration time, Supplier<? extends CompletableFuture<?>> start)
            throws InterruptedException {
        long nanos = toNanos(time);
        CompletableFuture<?> future = start.get();
        try {
            return Futures.awaitInterruptibly(
                    future.thenApply(value -> true).completeOnTimeout(false, nanos, TimeUnit.NANOSECONDS));
        } finally {
            future.cancel(false);
        }
    }

    /** Returns a condition that is true for this long from now. */
    public static BooleanSupplier notExpired(Duration time) {
        long start = System.nanoTime();
        return () -> System.nanoTime() - start < time.toNanos();
    }

    /**
     * Converts a timeout to nanoseconds. Timeouts of more than 292 years are cut to that.
     *
     * @throws IllegalArgumentException if it is negative
     */
    public static long toNanos(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("a timeout must not be negative: " + time);
        }
        return time.compareTo(MAX) < 0 ? time.toNanos() : Long.MAX_VALUE;
    }
}
