package dev.pharos.server.api.grpc;

import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Rpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.function.BooleanSupplier;

/**
 * Rejects calls that a learner doesn't serve. Range requests pass, because only the operation can tell
 * whether they are serializable.
 */
public final class LearnerInterceptor implements ServerInterceptor {

    private final BooleanSupplier isLearner;

    public LearnerInterceptor(BooleanSupplier isLearner) {
        this.isLearner = isLearner;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        boolean isServed =
                !isLearner.getAsBoolean() || Rpc.of(call.getMethodDescriptor()).has(Rpc.Trait.ON_LEARNER);
        if (isServed) {
            return next.startCall(call, headers);
        }
        call.close(EtcdError.NOT_SUPPORTED_FOR_LEARNER.toStatus(), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
