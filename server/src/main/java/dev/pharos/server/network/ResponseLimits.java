package dev.pharos.server.network;

import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.Tenant;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Limits for responses that clients read slowly and for calls whose refusals they have not read. All listeners of a
 * server share one instance. Thread-safe.
 */
public final class ResponseLimits {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long STANDALONE_BYTES = 64 << 20;

    private final FairExecutor worker;
    private final FairBudget responseMemory;
    private final FairBudget refusalMemory;
    private final long timeoutNanos;

    /**
     * Creates the limits.
     *
     * @param worker reads the chunks of long responses, which may have to come from disk
     * @param responseMemory native memory for all responses that are being sent
     * @param refusalMemory heap memory for refused calls, each of which counts as {@link GrpcRequestFilter#CALL_BYTES}
     */
    public ResponseLimits(FairExecutor worker, FairBudget responseMemory, FairBudget refusalMemory) {
        this(worker, responseMemory, refusalMemory, TIMEOUT);
    }

    /**
     * @param timeout after this time without progress, a call whose client doesn't read a long response is cancelled
     */
    ResponseLimits(FairExecutor worker, FairBudget responseMemory, FairBudget refusalMemory, Duration timeout) {
        this.worker = worker;
        this.refusalMemory = refusalMemory;
        this.responseMemory = responseMemory;
        this.timeoutNanos = timeout.toNanos();
    }

    /** Returns limits for a listener that is not a part of a member's memory plan. */
    static ResponseLimits defaults(FairExecutor worker) {
        return new ResponseLimits(worker, new FairBudget(STANDALONE_BYTES), new FairBudget(STANDALONE_BYTES));
    }

    Executor workerOf(Tenant tenant) {
        return worker.of(tenant);
    }

    FairBudget responseMemory() {
        return responseMemory;
    }

    FairBudget refusalMemory() {
        return refusalMemory;
    }

    long timeoutNanos() {
        return timeoutNanos;
    }
}
