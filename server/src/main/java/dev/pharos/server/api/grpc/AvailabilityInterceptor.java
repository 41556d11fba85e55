package dev.pharos.server.api.grpc;

import com.google.common.base.Utf8;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.validation.TxnValidator;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CallHeaders;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Rejects the calls that this member cannot serve because it is a learner, has no leader or is stalled, and ends such
 * streams, so that their clients move to another member. Without a leader, only the calls that require one are
 * affected, as in etcd. Watch streams are not tracked: the watch hub ends them itself, and they send too many messages
 * for one more wrapper.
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

    /** The open streams and waiting reads, and whether each of them requires a leader. */
    private final Map<TerminableCall<?, ?>, Boolean> open = new ConcurrentHashMap<>();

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
        boolean isUnary = call.getMethodDescriptor().getType().serverSendsOneMessage();
        boolean wantsLeader = wantsLeader(headers);
        if (wantsLeader && member.status().leader() == 0) {
            return reject(call, EtcdError.NO_LEADER.toException());
        }
        boolean needsCurrentState =
                wantsLeader || !(rpc == Rpc.MULTIPLEX || rpc == Rpc.RANGE_STREAM || rpc.has(Rpc.Trait.LOCAL));
        if (needsCurrentState && isStalled.getAsBoolean()) {
            return isUnary && !wantsLeader
                    ? admitIfLocal(new TerminableCall<>(call), headers, next)
                    : reject(call, stalledError(isUnary ? EtcdError.NO_LEADER : STALLED));
        }
        boolean isLongLived = isUnary ? rpc.isWaitingRead() : rpc != Rpc.WATCH;
        return isLongLived && needsCurrentState
                ? track(new TerminableCall<>(call), headers, next)
                : next.startCall(call, headers);
    }

    static boolean wantsLeader(Metadata headers) {
        return CallHeaders.isSet(headers, CallHeaders.HAS_LEADER);
    }

    /** Unary calls get {@code NO_LEADER}, from which clients know that a write was not applied. */
    private static StatusRuntimeException stalledError(EtcdError error) {
        return ErrorExplanation.attach(
                error.toStatus(), "the member cannot keep up with its leader; use another member");
    }

    /** Serves a unary call only if its request, such as a serializable read, needs no current state. */
    private <Q, A> ServerCall.Listener<Q> admitIfLocal(
            TerminableCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new TrackedListener<>(call, next.startCall(call, headers)) {
            @Override
            public void onMessage(Q request) {
                if (request instanceof TxnRequest txn
                        ? TxnValidator.isSerializable(txn)
                        : Rpc.of(call.getMethodDescriptor()).isLocal(request)) {
                    super.onMessage(request);
                } else {
                    StatusRuntimeException error = stalledError(EtcdError.NO_LEADER);
                    call.end(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
                }
            }

            @Override
            public void onHalfClose() {
                if (!call.isEnded()) {
                    super.onHalfClose();
                }
            }
        };
    }

    private static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, StatusRuntimeException error) {
        call.close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
        return new ServerCall.Listener<>() {};
    }

    private <Q, A> ServerCall.Listener<Q> track(
            TerminableCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        open.put(call, wantsLeader(headers));
        try {
            return new TrackedListener<>(call, next.startCall(call, headers));
        } catch (RuntimeException failure) {
            open.remove(call);
            throw failure;
        }
    }

    /** Ends the calls that require a leader. Any thread. */
    public void leaderLost() {
        open.forEach((call, wantsLeader) -> {
            if (wantsLeader) {
                call.end(EtcdError.NO_LEADER.toStatus(), new Metadata());
            }
        });
    }

    /** Ends all tracked calls. Any thread. */
    public void stalled() {
        open.keySet().forEach(call -> call.end(STALLED.toStatus(), new Metadata()));
    }

    /** Removes a call from the tracked streams when it ends. If it was ended here, the service sees a cancellation. */
    private class TrackedListener<Q> extends SimpleForwardingServerCallListener<Q> {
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
