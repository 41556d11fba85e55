package dev.pharos.spring.coordination;

import dev.pharos.app.RecipeScope;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.internal.retry.RetryingCall;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.lock.LockNotAcquiredException;
import dev.pharos.recipes.lock.ReentrantDistributedLock;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/**
 * Provides the application's distributed locks by name. The locks are those of {@link RecipeScope#lock}, made
 * reentrant. During shutdown, the application waits for the threads that hold a lock.
 *
 * <p>{@link PharosLocked} and the lock registry for Spring Integration both use these locks, so they exclude each other
 * if they use the same name. This class is thread-safe.
 */
public final class NamedLocks implements AutoCloseable {

    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(10);

    private final RecipeScope scope;
    private final InFlightCounter holders = new InFlightCounter();

    public NamedLocks(RecipeScope scope) {
        this.scope = scope;
    }

    /**
     * Returns the lock with this name. It behaves like a {@link ReentrantDistributedLock}. During shutdown, an attempt
     * to acquire the lock throws {@link LockNotAcquiredException} unless the thread already holds a lock.
     */
    public Lock obtain(String name) {
        return new CountedLock(name);
    }

    private ReentrantDistributedLock jdkLock(String name) {
        return scope.lock(name).asJdkLock();
    }

    /**
     * Returns the handle of a lock that this thread has acquired, for its fencing token and for guarded writes. Do not
     * close the handle.
     *
     * @throws IllegalMonitorStateException if this thread hasn't acquired the lock
     */
    public LockHandle held(String name) {
        return jdkLock(name).handle();
    }

    /**
     * Keeps a lock that this thread holds from being acquired for this long, even if this application stops. A key with
     * a lease of its own waits in the lock's queue, and so becomes the next holder. Only callers that were waiting
     * before it still get their turn.
     */
    void holdAtLeast(String name, Duration time) {
        Instant end = Instant.now().plus(time);
        long lease = scope.client().leases().grant(Duration.ofSeconds(time.toSeconds() + 1));
        held(name).commit(Txn.of(Put.of(holdKey(name), end.toString()).withLease(lease)));
    }

    /** Ends a minimum hold whose time has passed. Its lease can last much longer, since leader elections renew it. */
    void endExpiredHold(String name) {
        Kv kv = scope.client().kv();
        kv.get(holdKey(name))
                .filter(NamedLocks::hasExpired)
                .ifPresent(hold -> kv.commit(Txn.when(Compare.unchanged(hold)).then(Delete.key(hold.key()))));
    }

    /**
     * Records that a job runs for the tick that ends at this time, unless that tick or a later one has already run. The
     * calling thread must hold the lock. A tick from far in the future stems from a wrong clock, and is ignored.
     */
    boolean claimTick(String name, String job, Instant end) {
        LockHandle handle = held(name);
        Bytes key = Bytes.fromUtf8(scope.lock(name).name() + ".ticks/" + job);
        Bytes own = Bytes.fromUtf8(end + " " + handle.fencingToken());
        Txn claim = Txn.when(
                        Compare.value(key, Operator.GREATER, Bytes.fromUtf8(end.toString())),
                        Compare.value(
                                key,
                                Operator.LESS,
                                Bytes.fromUtf8(end.plus(MAX_CLOCK_SKEW).toString())),
                        Compare.value(key, Operator.NOT_EQUAL, own))
                .otherwise(Put.of(key, own));
        // The other instances have skipped this tick, so a brief fault must not lose it.
        return !Futures.await(RetryingCall.start(scope.client(), handle::isHeld, () -> handle.commitAsync(claim)))
                .value()
                .succeeded();
    }

    private String holdKey(String name) {
        return scope.lock(name).name() + "/held-until";
    }

    private static boolean hasExpired(KeyValue hold) {
        try {
            return !Instant.parse(hold.value().toUtf8()).isAfter(Instant.now());
        } catch (DateTimeParseException foreign) {
            return false;
        }
    }

    /**
     * Waits up to 30 seconds for threads that hold a lock, because the session is closed next, which releases the
     * locks.
     */
    @Override
    public void close() {
        holders.close("a lock");
    }

    /** Counts its holders for {@link #close}. */
    private final class CountedLock implements Lock {
        private final String name;
        private final ReentrantDistributedLock lock;

        CountedLock(String name) {
            this.name = name;
            this.lock = jdkLock(name);
        }

        @Override
        // The caller unlocks.
        @SuppressWarnings("LockNotBeforeTry")
        public void lock() {
            requireRunning();
            lock.lock();
            count(true);
        }

        @Override
        public void lockInterruptibly() throws InterruptedException {
            requireRunning();
            lock.lockInterruptibly();
            count(true);
        }

        @Override
        public boolean tryLock() {
            requireRunning();
            return count(lock.tryLock());
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            requireRunning();
            return count(lock.tryLock(time, unit));
        }

        private void requireRunning() {
            if (!holders.mayBegin()) {
                throw stopping();
            }
        }

        private boolean count(boolean isAcquired) {
            if (isAcquired && !holders.tryBegin()) {
                lock.unlock();
                throw stopping();
            }
            return isAcquired;
        }

        private LockNotAcquiredException stopping() {
            return new LockNotAcquiredException(
                    "cannot acquire the lock " + name + ": the application is shutting down");
        }

        @Override
        public void unlock() {
            boolean isCounted = lock.getHoldCount() > 0;
            try {
                lock.unlock();
            } finally {
                if (isCounted) {
                    holders.end();
                }
            }
        }

        @Override
        public Condition newCondition() {
            return lock.newCondition();
        }

        @Override
        public String toString() {
            return lock.toString();
        }
    }
}
