package dev.pharos.server.network.limits;

import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Tracks the bytes of incomplete messages that one connection buffers. Owned by the event loop of the connection. */
public final class ReceiveAccount {
    private final ReceiveBudget budget;
    private final Supplier<Tenant> tenant;
    private final Executor loop;
    private final Runnable reject;
    private final Account memory;

    /** Written by the event loop, read by the thread that frees memory. */
    private volatile long held;

    /** Set by the thread that frees memory, reset by the event loop when the connection has dropped its data. */
    private final AtomicBoolean rejected = new AtomicBoolean();

    ReceiveAccount(ReceiveBudget budget, Supplier<Tenant> tenant, Executor loop, Runnable reject) {
        this.tenant = tenant;
        this.budget = budget;
        this.loop = loop;
        this.reject = reject;
        this.memory = budget.memory().open(tenant.get()).evictableBy(this::evict);
    }

    /**
     * Sets the number of bytes that the connection buffers now. If that is too much, the connection is rejected before
     * or soon after this method returns, so call it last.
     */
    public void setHeldBytes(long bytes) {
        long counted = bytes > ReceiveBudget.UNCOUNTED_BYTES ? bytes : 0;
        long before = held;
        if (counted != before) {
            held = counted;
            charge(counted - before);
        }
        if (counted == 0) {
            if (before != 0) {
                rejected.set(false);
            }
        } else if (rejected.get()) {
            reject.run();
        }
    }

    private void charge(long growth) {
        if (!memory.tenant().equals(tenant.get())) {
            memory.moveTo(tenant.get());
        }
        memory.charge(growth);
        long capacity = budget.memory().capacityBytes();
        if (growth > 0 && budget.heldBytes() > capacity) {
            budget.memory().evictDownTo(capacity);
            if (budget.heldBytes() > hardLimit(capacity)) {
                // Larger connections have not dropped their data yet, because their event loops are busy reading.
                evict();
            }
        }
    }

    /** Large tenants reach their limit first, so that their flood leaves room for the requests of small ones. */
    private long hardLimit(long capacity) {
        long reserve = capacity / 8;
        boolean mayUseReserve = memory.tenantBytes() <= reserve / 2;
        return capacity + capacity / 2 + (mayUseReserve ? reserve : 0);
    }

    /** Asks the event loop to drop the buffered data. Thread-safe. */
    private void evict() {
        if (rejected.compareAndSet(false, true)) {
            try {
                budget.onRejection().accept(held);
                loop.execute(this::dropIfStillHeld);
            } catch (RejectedExecutionException closing) {
                // The connection closes with its event loop.
            }
        }
    }

    /** The connection may have dropped its data in the meantime. */
    private void dropIfStillHeld() {
        if (held == 0) {
            rejected.set(false);
        } else if (rejected.get()) {
            reject.run();
        }
    }
}
