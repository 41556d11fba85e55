package dev.pharos.client.internal.channel;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.client.metrics.ClientMeter;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.metrics.ClientMetrics.CallOutcome;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import io.grpc.Attributes;
import io.grpc.ClientTransportFilter;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reports calls, streams and connections to {@link ClientMetrics}. Thread-safe. */
final class TransportMetrics extends ClientTransportFilter {
    private final ClientMetrics metrics;

    TransportMetrics(ClientMetrics metrics) {
        this.metrics = metrics;
    }

    /** Reports the call when its future completes. */
    void recordCall(MethodDescriptor<?, ?> method, CompletableFuture<?> response) {
        if (metrics == ClientMetrics.NONE) {
            return;
        }
        long startNanos = System.nanoTime();
        String name = method.getFullMethodName();
        detach(response.whenComplete((done, failure) -> metrics.recordCall(
                name.substring(name.lastIndexOf('.') + 1), outcomeOf(failure), System.nanoTime() - startNanos)));
    }

    private static CallOutcome outcomeOf(@Nullable Throwable failure) {
        if (failure == null) {
            return CallOutcome.DONE;
        }
        if (!(failure instanceof CallFailedException known)) {
            return CallOutcome.CANCELLED;
        }
        return known.outcome() == Outcome.NOT_APPLIED ? CallOutcome.NOT_APPLIED : CallOutcome.UNKNOWN;
    }

    ClientMetrics metrics() {
        return metrics;
    }

    void recordRetry() {
        metrics.add(ClientMeter.RETRIES, 1);
    }

    /** Called when a stream is opened, even if it is not connected yet. */
    void streamOpened() {
        metrics.add(ClientMeter.STREAMS, 1);
    }

    void streamClosed() {
        metrics.add(ClientMeter.STREAMS, -1);
    }

    /** Old versions of gRPC have no transport filters. They can still be used without metrics. */
    void countConnections(ManagedChannelBuilder<?> builder) {
        if (metrics != ClientMetrics.NONE) {
            builder.addTransportFilter(this);
        }
    }

    @Override
    public Attributes transportReady(Attributes connection) {
        metrics.add(ClientMeter.CONNECTIONS, 1);
        return connection;
    }
}
