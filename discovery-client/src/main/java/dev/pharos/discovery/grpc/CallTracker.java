package dev.pharos.discovery.grpc;

import dev.pharos.discovery.loadbalancer.BalancedCall;
import dev.pharos.discovery.loadbalancer.BalancedCall.Attempt;
import dev.pharos.discovery.loadbalancer.BalancedCall.Result;
import dev.pharos.discovery.loadbalancer.LoadBalancingStrategy;
import dev.pharos.discovery.loadbalancer.ServiceLoadBalancer;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Reports the attempts of one gRPC call to the load balancer. Thread-safe. */
final class CallTracker {
    /** Set by the {@link RetryInterceptor}, so that all attempts of a repeatable call share one tracker. */
    static final CallOptions.Key<CallTracker> KEY = CallOptions.Key.create("pharos-call");

    private final BalancedCall call;
    private final boolean isStream;
    private final AtomicBoolean isRetryGranted = new AtomicBoolean();

    CallTracker(MethodDescriptor<?, ?> method, boolean isRepeatable) {
        this.call = BalancedCall.of(method.getFullMethodName(), isRepeatable);
        this.isStream = !method.getType().serverSendsOneMessage();
    }

    static CallTracker of(MethodDescriptor<?, ?> method, CallOptions options) {
        return Objects.requireNonNullElseGet(options.getOption(KEY), () -> new CallTracker(method, false));
    }

    Optional<Attempt> choose(ServiceLoadBalancer balancer, LoadBalancingStrategy strategy) {
        return call.choose(balancer, strategy, any -> true);
    }

    /** Returns, once, whether the attempt that has just failed should be repeated. */
    boolean takeRetry() {
        return isRetryGranted.getAndSet(false);
    }

    ClientStreamTracer.Factory tracerOf(Attempt attempt) {
        return new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return new Tracer(attempt, info.getCallOptions().getDeadline());
            }
        };
    }

    private final class Tracer extends ClientStreamTracer {
        private final Attempt attempt;
        private final @Nullable Deadline deadline;
        private volatile boolean hasHeaders;

        Tracer(Attempt attempt, @Nullable Deadline deadline) {
            this.attempt = attempt;
            this.deadline = deadline;
        }

        @Override
        public void streamCreated(Attributes connection, Metadata sent) {
            attempt.start();
        }

        @Override
        public void inboundHeaders() {
            hasHeaders = true;
        }

        /** The duration of a stream says nothing about its instance, so the first message decides. */
        @Override
        public void inboundMessage(int number) {
            if (isStream && number <= 0) {
                finish(Result.SUCCESS);
            }
        }

        @Override
        public void streamClosed(Status status) {
            finish(resultOf(status));
        }

        private void finish(Result result) {
            // A hedging policy may have started a later attempt meanwhile.
            if (call.instance().equals(Optional.of(attempt.instance()))) {
                isRetryGranted.set(call.finish(result));
            }
        }

        private Result resultOf(Status status) {
            return switch (status.getCode()) {
                case UNAVAILABLE, RESOURCE_EXHAUSTED, INTERNAL, UNKNOWN, UNIMPLEMENTED, DATA_LOSS -> {
                    // A status that the server has sent has no cause.
                    Result error = status.getCause() == null ? Result.ERROR : Result.BROKEN;
                    yield hasHeaders ? Result.FINAL_ERROR : error;
                }
                case DEADLINE_EXCEEDED -> Result.TIMED_OUT;
                // gRPC cancels the stream of an expired call.
                case CANCELLED -> deadline != null && deadline.isExpired() ? Result.TIMED_OUT : Result.CANCELLED;
                default -> Result.SUCCESS;
            };
        }
    }
}
