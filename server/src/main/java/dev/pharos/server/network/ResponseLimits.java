package dev.pharos.server.network;

import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.wire.internal.FairBudget;
import io.grpc.Detachable;
import java.time.Duration;

/**
 * Limits for responses that clients read slowly and for calls whose rejections they have not read. All listeners of a
 * server share one instance. Thread-safe.
 *
 * @param worker reads the chunks of long responses, which may have to come from disk
 * @param responseMemory native memory for all responses that are being sent
 * @param rejectionMemory heap memory for rejected calls, each of which counts as {@link GrpcRequestFilter#CALL_BYTES}
 * @param timeout after this time without progress, a call whose client doesn't read a long response is cancelled
 */
public record ResponseLimits(
        FairExecutor worker, FairBudget responseMemory, FairBudget rejectionMemory, Duration timeout) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    public ResponseLimits(FairExecutor worker, FairBudget responseMemory, FairBudget rejectionMemory) {
        this(worker, responseMemory, rejectionMemory, TIMEOUT);
    }

    /** The stream of a response that a receiver in this process can take over, to read it later on any thread. */
    public interface DetachableResponse extends Detachable {
        /** Returns an estimate of the heap that the response keeps until it has been read. */
        long heapBytes();
    }
}
