package dev.pharos.server.rpc;

import com.google.protobuf.MessageLite;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.server.auth.Authenticator;
import dev.pharos.server.auth.ClientCredentials;
import dev.pharos.server.logging.AuditLog;
import dev.pharos.wire.error.EtcdError;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes and audits every request of every call, by the {@link AccessRules}. It must be the last interceptor.
 *
 * <p>A member may lag behind a login or a grant that the client has just made on another one. So before it refuses a
 * request, it catches up with the leader and checks once more.
 */
public final class AuthInterceptor implements ServerInterceptor {
    /** Memory for the requests that wait for their second check. Beyond it, the first check decides. */
    private static final int MAX_WAITING_BYTES = 16 << 20;

    /** How much more memory than bytes a request with many small fields may take. */
    private static final int PARSED_WEIGHT = 32;

    private static final Set<EtcdError> LAG_ERRORS =
            Set.of(EtcdError.PERMISSION_DENIED, EtcdError.USER_EMPTY, EtcdError.USER_NOT_FOUND);

    /** A service that answers a refused request inside its stream, which stays open. */
    interface RefusalListener {
        void onRefused(EtcdError error);
    }

    private final MemberContext member;
    private final Authenticator authenticator;
    private final @Nullable AuditLog auditLog;
    private final AccessRules rules;
    private final Semaphore waitingBytes = new Semaphore(MAX_WAITING_BYTES);

    /**
     * Creates the interceptor for these services.
     *
     * @throws IllegalStateException if one of their methods has no access rule
     */
    public AuthInterceptor(
            List<ServerServiceDefinition> services,
            MemberContext member,
            Authenticator authenticator,
            Optional<AuditLog> auditLog,
            int maxTxnOperations) {
        this.member = member;
        this.authenticator = authenticator;
        this.auditLog = auditLog.orElse(null);
        this.rules = new AccessRules(maxTxnOperations);
        services.forEach(service -> service.getServiceDescriptor().getMethods().forEach(rules::of));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        ClientCredentials credentials = authenticator.credentialsOf(call.getAttributes(), headers);
        CallAudit audit = auditLog == null
                ? null
                : new CallAudit(auditLog, method.getFullMethodName(), credentials, member.auth());
        AuthorizedCall<Q, A> authorized = new AuthorizedCall<>(call, member, rules.of(method), credentials, audit);
        return new AuthorizingListener<>(authorized, credentials, next.startCall(authorized, headers));
    }

    /** Passes the allowed requests on. The service sees a refused call as a cancelled one. */
    private final class AuthorizingListener<Q> extends ServerCall.Listener<Q> {
        private final AuthorizedCall<Q, ?> call;
        private final ClientCredentials credentials;
        private final ServerCall.Listener<Q> service;

        /** The event loop of the call. A wait ends on a thread of Raft, which must not do the work of clients. */
        private final Executor loop =
                Objects.requireNonNullElse(ThreadExecutorMap.currentExecutor(), ForkJoinPool.commonPool());

        /**
         * Orders gRPC's callbacks and the end of a wait, which comes from another thread. Null until the first wait.
         */
        private @Nullable SynchronizationContext serial;

        private boolean isWaiting;
        private boolean isHalfClosePending;
        private boolean isCancelled;

        AuthorizingListener(AuthorizedCall<Q, ?> call, ClientCredentials credentials, ServerCall.Listener<Q> service) {
            this.call = call;
            this.credentials = credentials;
            this.service = service;
        }

        private void inOrder(Runnable step) {
            if (serial == null) {
                step.run();
            } else {
                serial.execute(step);
            }
        }

        @Override
        public void onMessage(Q request) {
            inOrder(() -> {
                if (isWaiting) {
                    // Streams ask for one request at a time, so this is the second request of a unary call.
                    call.end(Status.INTERNAL.withDescription("Too many requests"), new Metadata());
                    return;
                }
                Optional<RequestRejectedException> refusal = call.authorize(request);
                if (refusal.isEmpty() || !mayBeDueToLag(refusal.get().error()) || !catchUp(request)) {
                    deliver(request, refusal);
                }
            });
        }

        private boolean mayBeDueToLag(EtcdError error) {
            return LAG_ERRORS.contains(error)
                    || (error == EtcdError.INVALID_AUTH_TOKEN && authenticator.hasTokensInLog());
        }

        /** Starts to wait for the second check. Returns false if there will be none. */
        private boolean catchUp(Q request) {
            int bytes = (int) Math.min(
                    MAX_WAITING_BYTES / 2, PARSED_WEIGHT * (((MessageLite) request).getSerializedSize() + 32L));
            if (member.status().leader() == 0 || !waitingBytes.tryAcquire(bytes)) {
                return false;
            }
            if (serial == null) {
                serial = new SynchronizationContext((thread, failure) ->
                        call.end(GrpcResponder.toStatusException(failure).getStatus(), new Metadata()));
            }
            isWaiting = true;
            Future<?> unused = member.reads()
                    .confirm()
                    .whenCompleteAsync(
                            (confirmed, failure) -> {
                                waitingBytes.release(bytes);
                                inOrder(() -> resume(request));
                            },
                            loop);
            return true;
        }

        private void resume(Q request) {
            isWaiting = false;
            deliver(request, call.authorize(request));
            if (isHalfClosePending) {
                halfClose();
            }
        }

        private void deliver(Q request, Optional<RequestRejectedException> refusal) {
            if (isCancelled || call.isEnded()) {
                return;
            }
            if (refusal.isEmpty()) {
                service.onMessage(request);
            } else if (service instanceof RefusalListener stream) {
                call.auditWatch(refusal.get().error().toStatus());
                stream.onRefused(refusal.get().error());
            } else {
                call.refuse(refusal.get());
            }
        }

        @Override
        public void onHalfClose() {
            inOrder(this::halfClose);
        }

        /**
         * gRPC runs a method with a single request at this point, so this is where it needs the credentials. It holds
         * the request back until then, so a client can't have it authorized early and run later.
         */
        private void halfClose() {
            isHalfClosePending = isWaiting;
            if (!isWaiting && !isCancelled && !call.isEnded()) {
                credentials.newContext().run(service::onHalfClose);
            }
        }

        @Override
        public void onReady() {
            inOrder(service::onReady);
        }

        @Override
        public void onCancel() {
            inOrder(() -> {
                isCancelled = true;
                call.auditEnd(Status.CANCELLED);
                service.onCancel();
            });
        }

        @Override
        public void onComplete() {
            inOrder(call.isEnded() ? service::onCancel : service::onComplete);
        }
    }
}
