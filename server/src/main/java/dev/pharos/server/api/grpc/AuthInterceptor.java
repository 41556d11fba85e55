package dev.pharos.server.api.grpc;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.protobuf.Message;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.CopyGuard;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.runtime.budget.ChargedCall;
import dev.pharos.runtime.budget.ChargedCall.Transport;
import dev.pharos.runtime.budget.FieldCount;
import dev.pharos.server.config.resources.MemberMemoryPlan;
import dev.pharos.server.network.Http2Call;
import dev.pharos.server.observation.log.AuditLog;
import dev.pharos.server.observation.usage.TrafficMeter;
import dev.pharos.server.security.Authenticator;
import dev.pharos.server.security.ClientCredentials;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.internal.Tenant;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes, audits and counts every request of every call, by the {@link Rpc} table, and charges the call's memory
 * to its tenant. It must be the last interceptor. The writes that a call causes are limited, audited and counted by the
 * {@link dev.pharos.kvstore.operations.WriteGate}.
 *
 * <p>A service gets only the requests that meet their method's requirement and whose footprint the caller may access,
 * and a member doesn't start with a method that the table lacks. Where the request does not name all the keys, as for
 * the console's pages, followers, locks and elections, the service must check the rest itself.
 *
 * <p>Each call is wrapped in both directions: a listener, which runs on the call's
 * event loop, checks the requests, and an {@link AuthorizedCall} checks again before each response, on whichever thread
 * sends it.
 *
 * <p>A member may lag behind a login or a grant that the client has just made on another one. So before it rejects a
 * request, it catches up with the leader and checks once more.
 */
public final class AuthInterceptor implements ServerInterceptor {
    /** The heap memory for the headers of a call without a charge; enough for a token of 1,024 characters. */
    private static final int MAX_FREE_HEADER_BYTES = 4096;

    private static final long NAME_COPIES = 3;

    private static final Status EVICTED = Status.UNAVAILABLE.withDescription(
            "the member is low on memory and cancelled calls of the tenant that uses the most memory");

    private static final Set<EtcdError> LAG_ERRORS = Set.of(
            EtcdError.INVALID_AUTH_TOKEN, EtcdError.PERMISSION_DENIED, EtcdError.USER_EMPTY, EtcdError.USER_NOT_FOUND);

    /** A service that responds to a rejected request inside its stream, which stays open. */
    interface RejectionListener {
        void onRejected(EtcdError error);
    }

    private final MemberContext member;
    private final Authenticator authenticator;
    private final @Nullable AuditLog auditLog;
    private final AccessRules rules;
    private final TrafficMeter traffic;
    private final ChargedCall.Budgets budgets;

    /** For the streams that carry unary calls, which must continue while a tenant doesn't read its watches. */
    private final ChargedCall.Budgets carrierBudgets;

    /**
     * The resource limits for calls.
     *
     * @param callMemory heap memory for open calls and what they hold
     */
    public record Limits(int maxTxnOperations, FairBudget callMemory, MemberMemoryPlan plan) {}

    /**
     * Creates the interceptor for these services.
     *
     * @throws IllegalArgumentException if one of their methods is not in the table
     */
    public AuthInterceptor(
            List<ServerServiceDefinition> services,
            MemberContext member,
            Authenticator authenticator,
            Optional<AuditLog> auditLog,
            Limits limits,
            TrafficMeter traffic) {
        this.traffic = traffic;
        this.member = member;
        this.authenticator = authenticator;
        this.auditLog = auditLog.orElse(null);
        this.rules = new AccessRules(limits.maxTxnOperations());
        this.budgets = new ChargedCall.Budgets(
                limits.callMemory(),
                limits.plan().budget().releaseReserve(),
                limits.plan().closedConnections(),
                limits.plan().streamBuffers(),
                AuthorizedCall::sizeOf);
        this.carrierBudgets = new ChargedCall.Budgets(
                limits.callMemory(),
                budgets.releases(),
                budgets.closedConnections(),
                limits.plan().multiplexBuffers(),
                budgets.responseBytes());
        services.forEach(service -> service.getServiceDescriptor().getMethods().forEach(Rpc::of));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        ClientCredentials credentials = authenticator.credentialsOf(call.getAttributes(), headers);
        // The calls that a stream carries have their own records.
        Rpc rpc = Rpc.of(method);
        boolean isCarrier = rpc == Rpc.MULTIPLEX;
        Principal.Origin origin = credentials.originOf(method.getFullMethodName());
        CallAudit audit = auditLog == null || isCarrier ? null : new CallAudit(auditLog, origin, member.auth());
        Http2Call http2 = Http2Call.current();
        EventExecutor loop = GrpcResponder.currentLoop();
        Tenant tenant = credentials.tenant(member.auth());
        ChargedCall<Q, A> charged = new ChargedCall<>(
                call,
                tenant,
                isCarrier ? carrierBudgets : budgets,
                http2 == null ? new Transport(null, loop, null) : http2.transport(method));
        CallUsage usage = isCarrier
                ? null
                : new CallUsage(
                        traffic, rpc, charged.account(), origin.address(), method.getType() == MethodType.UNARY);
        AuthorizedCall<Q, A> authorized = new AuthorizedCall<>(charged, member, rules, credentials, audit, usage);
        charged.evictableBy(() -> authorized.end(EVICTED, new Metadata()));
        if (!charged.tryAdmit(headers) && !(tenant.isAnonymous() && isFree(charged, headers, http2))) {
            authorized.reject(authorized.memoryShareExceeded());
            return new ServerCall.Listener<>() {};
        }
        if (http2 != null) {
            http2.admit(tenant);
        }
        Context context = charged.addTo(credentials.newContext(origin));
        Context previous = context.attach();
        try {
            return charged.listen(
                    new AuthorizingListener<>(authorized, context, loop, next.startCall(authorized, headers)));
        } catch (RuntimeException failure) {
            charged.release();
            throw failure;
        } finally {
            context.detach(previous);
        }
    }

    /**
     * Each connection may make one unary call at a time without a charge, so that unauthenticated clients cannot block
     * logins by filling the anonymous share. A gateway call counts as a separate connection.
     */
    private static boolean isFree(ChargedCall<?, ?> call, Metadata headers, @Nullable Http2Call http2) {
        return call.getMethodDescriptor().getType() == MethodType.UNARY
                && call.heapBytesOf(headers) <= MAX_FREE_HEADER_BYTES
                && !call.keepsTooManyConnections()
                && (http2 == null || http2.tryTakeFreeCall(call.account()));
    }

    /** Passes the allowed requests on. The service sees a rejected call as a cancelled one. */
    private final class AuthorizingListener<Q> extends ServerCall.Listener<Q> {
        private final AuthorizedCall<Q, ?> call;
        private final Context context;
        private final ServerCall.Listener<Q> service;

        /** The event loop of the call. A wait ends on a thread of Raft, which must not do the work of clients. */
        private final Executor loop;

        /**
         * Orders gRPC's callbacks and the end of a wait, which comes from another thread. Null until the first wait.
         */
        private @Nullable SynchronizationContext serial;

        private boolean isWaiting;
        private boolean isHalfClosePending;
        private boolean isCancelled;

        AuthorizingListener(AuthorizedCall<Q, ?> call, Context context, Executor loop, ServerCall.Listener<Q> service) {
            this.call = call;
            this.context = context;
            this.loop = loop;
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
                identifyAgain();
                // Rejecting a batch would end the calls of earlier batches, so the stream charges for the batch and
                // declines its calls.
                if (call.rpc() != Rpc.MULTIPLEX
                        && !call.charged()
                                .tryHoldRequest(
                                        retainedBytes(request), () -> call.rpc().releases(request))) {
                    call.reject(call.memoryShareExceeded());
                    return;
                }
                Optional<RequestRejectedException> rejection = call.authorize(request);
                if (rejection.isEmpty() || !LAG_ERRORS.contains(rejection.get().error()) || !catchUp(request)) {
                    deliver(request, rejection);
                }
            });
        }

        /** While a call waits for a lock or an election, its service keeps keys and ranges that repeat the name. */
        private long retainedBytes(Q request) {
            boolean keepsCopies = call.rpc().has(Rpc.Trait.WAITS) && call.rpc() != Rpc.WATCH;
            Message message = (Message) request;
            return FieldCount.heapBytes(message) + (keepsCopies ? NAME_COPIES * message.getSerializedSize() : 0);
        }

        /** A member that lagged behind a login may have applied the login by now. */
        private void identifyAgain() {
            if (call.charged().account().tenant().isAnonymous()) {
                call.charged().moveTo(call.credentials().tenant(member.auth()));
            }
        }

        /** Starts to wait for the second check. Returns false if there will be none. */
        private boolean catchUp(Q request) {
            if (member.status().leader() == 0) {
                return false;
            }
            if (serial == null) {
                serial = new SynchronizationContext((thread, failure) ->
                        call.end(GrpcResponder.toStatusException(failure).getStatus(), new Metadata()));
            }
            isWaiting = true;
            call.charged().retain();
            whenDone(
                    member.reads().confirm(),
                    (confirmed, failure) -> {
                        call.charged().release();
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

        private void deliver(Q request, Optional<RequestRejectedException> rejection) {
            if (isCancelled || call.isEnded()) {
                return;
            }
            // The login may have been applied during the check, and quotas depend on the tenant.
            identifyAgain();
            call.countRequest(request, rejection.isEmpty());
            Optional<Status> copyRejection = rejection
                    .filter(denied -> denied.error() == EtcdError.PERMISSION_DENIED)
                    .flatMap(denied -> CopyGuard.explain(member, call.rpc(), request));
            if (copyRejection.isPresent()) {
                call.end(copyRejection.get(), new Metadata());
            } else if (rejection.isEmpty()) {
                service.onMessage(request);
            } else if (service instanceof RejectionListener stream) {
                call.auditWatch(rejection.get().error().toStatus());
                stream.onRejected(rejection.get().error());
            } else {
                call.reject(rejection.get());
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
                call.startServing();
                try {
                    context.run(service::onHalfClose);
                } catch (RuntimeException | Error failure) {
                    call.stopServing();
                    throw failure;
                }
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
                call.noteOutcome(Status.CANCELLED);
                call.countEnd();
                service.onCancel();
            });
        }

        @Override
        public void onComplete() {
            call.countEnd();
            inOrder(call.isEnded() ? service::onCancel : service::onComplete);
        }
    }
}
