package dev.pharos.discovery.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the unary calls whose method has no side effects, which correspond to HTTP's GET, when the load balancer says
 * so. gRPC's own retry policies know neither such methods nor the instances that a call has tried.
 */
final class RetryInterceptor implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        if (method.getType() != MethodDescriptor.MethodType.UNARY || !method.isSafe()) {
            return next.newCall(method, options);
        }
        CallTracker tracker = new CallTracker(method, true);
        return new RetryingCall<>(tracker, () -> next.newCall(method, options.withOption(CallTracker.KEY, tracker)));
    }

    /** Records what the application does with a call, and replays it for each further attempt. */
    private static final class RetryingCall<Q, R> extends ForwardingClientCall<Q, R> {
        private final CallTracker tracker;
        private final Supplier<ClientCall<Q, R>> newAttempt;
        /** Serializes the steps and the replays, even if a step makes the attempt fail on the same thread. */
        private final Executor serial = new SynchronizationContext(
                (thread, failure) -> delegate().cancel("the call could not be sent", failure));
        /** A retry has the deadline of the original call, and is cancelled with it. */
        private final Context context = Context.current();

        private final List<Consumer<ClientCall<Q, R>>> steps = new ArrayList<>();
        private volatile ClientCall<Q, R> attempt;

        RetryingCall(CallTracker tracker, Supplier<ClientCall<Q, R>> newAttempt) {
            this.tracker = tracker;
            this.newAttempt = newAttempt;
            this.attempt = newAttempt.get();
        }

        @Override
        protected ClientCall<Q, R> delegate() {
            return attempt;
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            Listener<R> retrying = new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                    if (!status.isOk() && tracker.takeRetry()) {
                        serial.execute(context.wrap(RetryingCall.this::replay));
                    } else {
                        super.onClose(status, trailers);
                    }
                }
            };
            perform(call -> {
                Metadata copy = new Metadata();
                copy.merge(headers);
                call.start(retrying, copy);
            });
        }

        @Override
        public void request(int messages) {
            perform(call -> call.request(messages));
        }

        @Override
        public void sendMessage(Q message) {
            perform(call -> call.sendMessage(message));
        }

        @Override
        public void halfClose() {
            perform(ClientCall::halfClose);
        }

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {
            perform(call -> call.cancel(message, cause));
        }

        private void perform(Consumer<ClientCall<Q, R>> step) {
            serial.execute(() -> {
                steps.add(step);
                step.accept(attempt);
            });
        }

        private void replay() {
            attempt = newAttempt.get();
            steps.forEach(step -> step.accept(attempt));
        }
    }
}
