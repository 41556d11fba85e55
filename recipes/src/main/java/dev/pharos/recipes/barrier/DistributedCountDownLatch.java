package dev.pharos.recipes.barrier;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.recipes.atomic.DistributedAtomicValue;
import dev.pharos.recipes.atomic.VersionedValue;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A distributed version of {@link java.util.concurrent.CountDownLatch}: waiting processes continue when the count
 * reaches zero.
 *
 * <pre>{@code
 * DistributedCountDownLatch done = DistributedCountDownLatch.of(client, "app/import");
 * done.trySetCount(3);      // one process; a second call changes nothing
 * done.countDown();         // each of three others
 * done.await(ONE_HOUR);     // any process that waits for them
 * }</pre>
 *
 * <p><b>Guarantee.</b> Each call is counted once, even if servers fail or a response is lost.
 *
 * <p><b>Limits.</b> The latch counts calls, not processes. If a process crashes before it has counted down, another
 * process has to count down in its place.
 *
 * <p>The key stores the count in decimal digits until the latch is deleted. This class is thread-safe.
 */
public final class DistributedCountDownLatch {
    private final String key;
    private final DistributedAtomicValue<Long> remaining;

    private DistributedCountDownLatch(Client client, String key) {
        this.key = key;
        this.remaining = new DistributedAtomicValue<>(
                client, key, count -> Bytes.fromUtf8(Long.toString(count)), text -> Long.parseLong(text.toUtf8()));
    }

    public static DistributedCountDownLatch of(Client client, String key) {
        return new DistributedCountDownLatch(client, key);
    }

    /**
     * Sets the count, unless a count is already set.
     *
     * @return false if a count was already set. That count remains unchanged, even if it has reached zero
     */
    public boolean trySetCount(long count) {
        if (count < 1) {
            throw new IllegalArgumentException("the count must be at least 1, not " + count);
        }
        return remaining.setIfRevision(0, count);
    }

    /**
     * Decrements the count. Has no effect if the count is already zero.
     *
     * @return the remaining count
     * @throws IllegalStateException if the count isn't set
     */
    public long countDown() {
        return Futures.await(countDownAsync());
    }

    /** Asynchronous variant of {@link #countDown}. */
    public CompletableFuture<Long> countDownAsync() {
        CompletableFuture<Optional<Long>> counted = remaining.computeAsync(count -> {
            long before = count.orElseThrow(() ->
                    new IllegalStateException("the count of the latch " + key + " is not set; call trySetCount first"));
            return Optional.of(Math.max(0, before - 1));
        });
        return Futures.propagateCancellation(counted, counted.thenApply(Optional::orElseThrow));
    }

    /** Returns the remaining count, or an empty {@code Optional} if the count is not set. */
    public Optional<Long> count() {
        return remaining.get().map(VersionedValue::value);
    }

    /**
     * Waits until the count has been set and has reached zero.
     *
     * @return false if the timeout elapsed
     * @throws CallFailedException if no server responds within the timeout
     */
    public boolean await(Duration timeout) throws InterruptedException {
        return remaining.awaitValue(DistributedCountDownLatch::isZero, timeout);
    }

    /** Asynchronous variant of {@link #await}. */
    public CompletableFuture<Void> awaitAsync() {
        CompletableFuture<?> zero = remaining.awaitValueAsync(DistributedCountDownLatch::isZero);
        return Futures.propagateCancellation(zero, zero.thenApply(nothing -> null));
    }

    private static boolean isZero(Optional<VersionedValue<Long>> remaining) {
        return remaining.isPresent() && remaining.get().value() == 0;
    }

    /** Deletes the count, so that the name can be reused. Processes that are still waiting wait for the next count. */
    public void delete() {
        remaining.delete();
    }

    @Override
    public String toString() {
        return "DistributedCountDownLatch[" + key + "]";
    }
}
