package dev.pharos.server.network;

import dev.pharos.wire.internal.budget.FairBudget;
import dev.pharos.wire.internal.budget.FairExecutor;
import dev.pharos.wire.internal.budget.Tenant;
import io.netty.util.internal.PlatformDependent;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Limits for responses that clients read slowly and for calls whose refusals they have not read. All listeners of a
 * server share one instance. Thread-safe.
 */
public final class ResponseLimits {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final FairExecutor worker;
    private final FairBudget responseMemory;
    private final FairBudget refusalMemory;
    private final long timeoutNanos;

    /**
     * Creates the limits.
     *
     * @param worker reads the chunks of long responses, which may have to come from disk
     * @param memoryBytes native memory for all responses that are being sent
     * @param timeout after this time without progress, the call of a client that doesn't read a long response is
     *     cancelled
     */
    public ResponseLimits(FairExecutor worker, long memoryBytes, Duration timeout) {
        this(worker, memoryBytes, timeout, Runtime.getRuntime().maxMemory() / 16);
    }

    /**
     * @param refusalBytes heap memory for refused calls, each of which counts as {@link GrpcRequestFilter#CALL_BYTES}
     */
    ResponseLimits(FairExecutor worker, long memoryBytes, Duration timeout, long refusalBytes) {
        this.worker = worker;
        this.refusalMemory = new FairBudget(refusalBytes);
        this.responseMemory = new FairBudget(memoryBytes);
        this.timeoutNanos = timeout.toNanos();
    }

    public static ResponseLimits defaults(FairExecutor worker) {
        return new ResponseLimits(worker, PlatformDependent.maxDirectMemory() / 2, TIMEOUT);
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
