package dev.pharos.server.api.grpc;

import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Rpc;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the open streams and waiting reads that require a leader, and ends them when the leader is lost.
 * Watch streams are excluded: the watch hub ends them itself, and they send too many messages for one more wrapper.
 */
public final class LeaderRequiredInterceptor implements ServerInterceptor {

    private final Set<TerminableCall<?, ?>> open = ConcurrentHashMap.newKeySet();

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return isLongLived(call.getMethodDescriptor()) && ClientMetadataInterceptor.wantsLeader(headers)
                ? track(new TerminableCall<>(call), headers, next)
                : next.startCall(call, headers);
    }

    private static boolean isLongLived(MethodDescriptor<?, ?> method) {
        Rpc rpc = Rpc.of(method);
        return method.getType().serverSendsOneMessage() ? rpc.isWaitingRead() : rpc != Rpc.WATCH;
    }

    private <Q, A> ServerCall.Listener<Q> track(
            TerminableCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        open.add(call);
        try {
            return new TrackedListener<>(call, next.startCall(call, headers));
        } catch (RuntimeException failure) {
            open.remove(call);
            throw failure;
        }
    }

    /** Ends all tracked streams. Any thread. */
    public void leaderLost() {
        open.forEach(call -> call.end(EtcdError.NO_LEADER.toStatus(), new Metadata()));
    }

    /** Removes a call from the tracked streams when it ends. If it was ended here, the service sees a cancellation. */
    private final class TrackedListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final TerminableCall<Q, ?> call;

        TrackedListener(TerminableCall<Q, ?> call, ServerCall.Listener<Q> service) {
            super(service);
            this.call = call;
        }

        @Override
        public void onComplete() {
            open.remove(call);
            if (call.isEnded()) {
                super.onCancel();
            } else {
                super.onComplete();
            }
        }

        @Override
        public void onCancel() {
            open.remove(call);
            super.onCancel();
        }
    }
}
