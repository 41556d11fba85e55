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
 * A count-down latch across programs, like {@link java.util.concurrent.CountDownLatch}: waiting programs continue when
 * the count reaches zero.
 *
 * <pre>{@code
 * DistributedCountDownLatch done = DistributedCountDownLatch.of(client, "app/import");
 * done.trySetCount(3);      // one program; a second call changes nothing
 * done.countDown();         // each of three others
 * done.await(ONE_HOUR);     // any program that waits for them
 * }</pre>
 *
 * <p><b>Guarantee.</b> Each call counts once, even if servers fail or a response is lost.
 *
 * <p><b>Limits.</b> The latch counts calls, not programs: if a program dies before it has counted, another one has to
 * count for it.
 *
 * <p>The key holds the count in decimal digits, until it is deleted. Thread-safe.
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
     * Sets the count, if it isn't set.
     *
     * @return false if the count was set before; nothing changes then, even if it has reached zero
     */
    public boolean trySetCount(long count) {
        if (count < 1) {
            throw new IllegalArgumentException("the count must be at least 1, not " + count);
        }
        return remaining.setIfRevision(0, count);
    }

    /**
     * Decrements the count. At zero it does nothing.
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

    /** The remaining count; empty if it isn't set. */
    public Optional<Long> count() {
        return remaining.get().map(VersionedValue::value);
    }

    /**
     * Waits until the count is zero, and before that until it is set.
     *
     * @return false after the timeout
     * @throws CallFailedException if no server answers within the timeout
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

    /** Deletes the count, so that the name can be used again. Programs that still wait then wait for the next count. */
    public void delete() {
        remaining.delete();
    }

    @Override
    public String toString() {
        return "DistributedCountDownLatch[" + key + "]";
    }
}
