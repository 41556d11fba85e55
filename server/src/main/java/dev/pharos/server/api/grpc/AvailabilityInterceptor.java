package dev.pharos.server.api.grpc;

import com.google.common.base.Utf8;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CallHeaders;
import dev.pharos.wire.internal.Rpc;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Rejects the calls that this member cannot serve because it is a learner. A call with the header {@code hasleader} is
 * also rejected while the member has no leader or is stalled, and such a stream or waiting read is then ended, so that
 * its client moves to another member. All other calls wait, as in etcd. So does an accepted {@code Lock} or {@code
 * Campaign}, whose key could not be deleted now. Watch streams are not tracked: the watch hub ends them itself, and
 * they send too many messages for one more wrapper.
 *
 * <p>In etcd's order, this interceptor also validates the API version that a client announces.
 */
public final class AvailabilityInterceptor implements ServerInterceptor {
    /**
     * Clients retry after this error. After {@code NO_LEADER}, etcd's Go client would give up its watches and leases.
     */
    public static final EtcdError STALLED = EtcdError.TIMEOUT_WAITING_FOR_APPLY;

    /** gRPC's own marshallers replace the bytes that are not ASCII. */
    private static final Metadata.Key<byte[]> API_VERSION =
            InternalMetadata.keyOf("client-api-version", new InternalMetadata.TrustedAsciiMarshaller<byte[]>() {
                @Override
                public byte[] toAsciiString(byte[] value) {
                    return value;
                }

                @Override
                public byte[] parseAsciiString(byte[] serialized) {
                    return serialized;
                }
            });

    private final MemberContext member;
    private final BooleanSupplier isStalled;

    /** The open streams and waiting reads that require a leader. */
    private final Set<TerminableCall<?, ?>> open = ConcurrentHashMap.newKeySet();

    public AvailabilityInterceptor(MemberContext member, BooleanSupplier isStalled) {
        this.member = member;
        this.isStalled = isStalled;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Rpc rpc = Rpc.of(call.getMethodDescriptor());
        // Ranges pass, because only the request shows whether they are serializable.
        if (member.isLearner() && !rpc.has(Rpc.Trait.ON_LEARNER)) {
            return reject(call, EtcdError.NOT_SUPPORTED_FOR_LEARNER.toException());
        }
        byte[] version = headers.get(API_VERSION);
        if (version != null && !Utf8.isWellFormed(version)) {
            return reject(call, EtcdError.INVALID_CLIENT_API_VERSION.toException());
        }
        if (!wantsLeader(headers)) {
            return next.startCall(call, headers);
        }
        if (member.status().leader() == 0) {
            return reject(call, EtcdError.NO_LEADER.toException());
        }
        boolean isUnary = call.getMethodDescriptor().getType().serverSendsOneMessage();
        if (isStalled.getAsBoolean()) {
            return reject(call, stalledError(isUnary ? EtcdError.NO_LEADER : STALLED));
        }
        boolean isLongLived = isUnary ? rpc.isWaitingRead() : rpc != Rpc.WATCH;
        return isLongLived ? track(new TerminableCall<>(call), headers, next) : next.startCall(call, headers);
    }

    static boolean wantsLeader(Metadata headers) {
        return CallHeaders.isSet(headers, CallHeaders.HAS_LEADER);
    }

    /** Unary calls get {@code NO_LEADER}, from which clients know that a write was not applied. */
    private static StatusRuntimeException stalledError(EtcdError error) {
        return ErrorExplanation.attach(
                error.toStatus(), "the member cannot keep up with its leader; use another member");
    }

    private static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, StatusRuntimeException error) {
        call.close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
        return new ServerCall.Listener<>() {};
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

    /** Any thread. */
    public void endCallsThatRequireLeader(EtcdError why) {
        open.forEach(call -> call.end(why.toStatus(), new Metadata()));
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
