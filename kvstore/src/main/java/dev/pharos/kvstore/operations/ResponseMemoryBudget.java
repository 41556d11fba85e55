package dev.pharos.kvstore.operations;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import org.jspecify.annotations.Nullable;

/**
 * Limits the heap memory of responses that are built as a whole: sorted ranges, and the pairs that transactions and
 * deletes return. If a tenant's share has no room for a response, the request is rejected before anything is read.
 * Thread-safe.
 */
public final class ResponseMemoryBudget {
    /** Shorter responses leave the heap at once, and never wait for memory. */
    public static final int UNCOUNTED_BYTES = 4096;

    /** Responses up to this size have their own share, so that large ones can't block them. */
    static final long SMALL_BYTES = 64 * 1024;

    private final long maxBytes;
    private final FairBudget large;
    private final FairBudget small;

    /**
     * Creates a budget that charges responses by their size.
     *
     * @param large the memory for all but small responses, which tenants also use for other things
     */
    public ResponseMemoryBudget(FairBudget large, FairBudget small) {
        this.large = large;
        this.maxBytes = large.maxChargeBytes();
        this.small = small;
    }

    /** Creates a reservation for one response; it holds no memory yet. */
    public MemoryReservation reserve(Tenant tenant) {
        return new MemoryReservation(tenant, null);
    }

    /** Creates the reservation for the response to a call, which is evicted together with that call. */
    public MemoryReservation reserve(Account call) {
        return new MemoryReservation(call.tenant(), call);
    }

    /** Returns the memory that all responses hold. */
    long usedBytes() {
        return large.usedBytes() + small.usedBytes();
    }

    /**
     * The memory of one response. It is released when the response is built (or has failed) and has also been sent: if
     * a client cancels a call, the response still uses memory while it is being built.
     */
    public final class MemoryReservation {
        private final Tenant tenant;
        private final @Nullable Account call;

        @GuardedBy("this")
        private @Nullable Account account;

        @GuardedBy("this")
        private long reservedBytes;

        @GuardedBy("this")
        private boolean built;

        @GuardedBy("this")
        private boolean sent;

        private MemoryReservation(Tenant tenant, @Nullable Account call) {
            this.call = call;
            this.tenant = tenant;
        }

        public Tenant tenant() {
            return tenant;
        }

        /**
         * Reserves the memory, once, before the response is built. Call {@link #responseBuilt} afterwards in any case.
         *
         * @throws RequestRejectedException REQUEST_TOO_LARGE if the response can never fit, TOO_MANY_REQUESTS if there
         *     is not enough room now
         */
        public void acquire(long wanted) {
            if (wanted > maxBytes) {
                throw ReadCost.tooLarge(wanted, maxBytes);
            }
            if (!tryAcquire(wanted)) {
                throw new RequestRejectedException(
                        EtcdError.TOO_MANY_REQUESTS,
                        tenant + " has used up its share of the memory for unsent responses");
            }
        }

        /** Like {@link #acquire}, but returns whether there was room. */
        public synchronized boolean tryAcquire(long wanted) {
            return (wanted <= SMALL_BYTES && tryCharge(small, wanted)) || tryCharge(large, wanted);
        }

        @GuardedBy("this")
        private boolean tryCharge(FairBudget budget, long bytes) {
            // Responses count as one more connection, so that they leave room for their tenant's calls.
            account = budget.open(tenant, ResponseMemoryBudget.this);
            if (call != null) {
                account.evictableWith(call);
            }
            if (!account.tryCharge(bytes)) {
                return false;
            }
            reservedBytes = bytes;
            return true;
        }

        /**
         * Charges the excess if concurrent writes made a response larger than its estimate. Returns whether it fits.
         */
        synchronized boolean tryCover(long actualBytes) {
            if (sent || actualBytes <= Math.max(reservedBytes, UNCOUNTED_BYTES)) {
                return true;
            }
            if (account != null) {
                account.close();
            }
            return tryAcquire(actualBytes);
        }

        /** The response is built, or it has failed. */
        public synchronized void responseBuilt() {
            built = true;
            releaseIfDone();
        }

        /** The client has received the response or has disconnected. */
        public synchronized void responseSent() {
            sent = true;
            releaseIfDone();
        }

        @GuardedBy("this")
        private void releaseIfDone() {
            if (built && sent && account != null) {
                account.close();
            }
        }
    }
}
