package dev.pharos.client.internal.channel;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.internal.Futures;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lets the serializable reads of a lock's holder see all writes that were acknowledged before the lock was acquired.
 * The first such read after an acquisition is linearizable, and its revision is the floor for the following reads. A
 * response from below the floor, such as from a lagging member after a failover, is read again. Thread-safe.
 */
public final class ReadFloor {
    @GuardedBy("this")
    private int holders;

    @GuardedBy("this")
    private long acquisitions;
    /** The number of acquisitions before the read that has set the floor. */
    @GuardedBy("this")
    private long coveredAcquisitions;

    @GuardedBy("this")
    private long floor;

    public synchronized void onAcquired() {
        holders++;
        acquisitions++;
    }

    public synchronized void onReleased() {
        holders--;
    }

    /** Returns whether a lock is held, so that serializable reads must go through {@link #read}. */
    public synchronized boolean applies() {
        return holders > 0;
    }

    /** Reads with the serializable request if that is safe, and otherwise with the linearizable one. */
    public <A> CompletableFuture<A> read(
            Supplier<CompletableFuture<A>> serializable,
            Supplier<CompletableFuture<A>> linearizable,
            Function<A, ResponseHeader> header) {
        long seen;
        long required;
        synchronized (this) {
            seen = acquisitions;
            required = coveredAcquisitions == seen ? floor : 0;
        }
        if (required == 0) {
            return Futures.map(linearizable.get(), response -> {
                raise(seen, header.apply(response).getRevision());
                return response;
            });
        }
        CompletableFuture<A> local = serializable.get();
        return Futures.propagateCancellation(
                local,
                local.thenCompose(
                        response -> header.apply(response).getRevision() >= required ? local : linearizable.get()));
    }

    private synchronized void raise(long covered, long revision) {
        if (covered > coveredAcquisitions) {
            coveredAcquisitions = covered;
            floor = revision;
        }
    }
}
