package dev.pharos.server.api.grpc;

import com.google.common.collect.Lists;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.Authorizer;
import dev.pharos.kvstore.auth.UserPermissions;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.operations.ResponseMemoryBudget;
import dev.pharos.runtime.budget.ChargedCall;
import dev.pharos.server.security.ClientCredentials;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.authpb.User;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.v3electionpb.CampaignResponse;
import dev.pharos.wire.proto.v3lockpb.LockResponse;
import dev.pharos.wire.value.Bytes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A call whose requests are authorized, and whose responses are held back if the caller has lost the permission in the
 * meantime. A member applies a change of permissions before it shows later writes, so nothing that is written after a
 * revocation reaches the caller. Thread-safe.
 */
final class AuthorizedCall<Q, A> extends TerminableCall<Q, A> {
    /** With this code, clients create their watches again, and only those that are no longer allowed fail. */
    private static final Status PERMISSIONS_CHANGED = Status.UNAVAILABLE.withDescription(
            "the user's permissions or password have changed; create the watches again");

    /** The heap that the objects of a list response use per serialized byte. */
    private static final int RESPONSE_WEIGHT = 4;

    private final ChargedCall<Q, A> charged;
    private final MemberContext member;
    private final Rpc rpc;
    private final AccessRules rules;
    private final ClientCredentials credentials;
    private final @Nullable CallAudit audit;
    private final @Nullable CallUsage usage;

    /** The state that was checked last. */
    @GuardedBy("this")
    private @Nullable AuthState checked;

    @GuardedBy("this")
    private boolean isServing;

    @GuardedBy("this")
    private @Nullable Q read;

    @GuardedBy("this")
    private String watcher = "";

    @GuardedBy("this")
    private Optional<ByteString> watcherPassword = Optional.empty();

    /** Covers all watches that were created on this stream; null if there were none. */
    @GuardedBy("this")
    private @Nullable UserPermissions watched;

    AuthorizedCall(
            ChargedCall<Q, A> call,
            MemberContext member,
            AccessRules rules,
            ClientCredentials credentials,
            @Nullable CallAudit audit,
            @Nullable CallUsage usage) {
        super(call);
        this.charged = call;
        this.member = member;
        this.rpc = Rpc.of(call.getMethodDescriptor());
        this.rules = rules;
        this.credentials = credentials;
        this.audit = audit;
        this.usage = usage;
    }

    /** Checks a request, and returns the rejection if it isn't allowed. */
    synchronized Optional<RequestRejectedException> authorize(Q request) {
        AuthState state = member.auth();
        Authorizer authorizer = new Authorizer(state, member.applied().leases(), credentials);
        boolean isAllowed = false;
        try {
            recheck(state);
            if (state.isEnabled()) {
                rules.check(rpc, request, authorizer);
            }
            isAllowed = true;
        } catch (RequestRejectedException rejection) {
            return Optional.of(rejection);
        } finally {
            if (audit != null) {
                audit.onRequest(rpc, request, authorizer, isAllowed);
            }
        }
        read = isRecheckedLater(request) ? request : null;
        if (rpc == Rpc.OBSERVE || (request instanceof WatchRequest watch && watch.hasCreateRequest())) {
            watcher = authorizer.user();
            watcherPassword = passwordOfWatcher(state);
            watched = rpc == Rpc.WATCH ? state.permissionsOf(watcher) : state.permissionsOf("");
            auditWatch(Status.OK);
        }
        return Optional.empty();
    }

    /**
     * A read can still be rejected when its response is ready. A stream of events may outlive its token, so its service
     * checks the user's permissions instead.
     */
    private boolean isRecheckedLater(Q request) {
        boolean isEventStream =
                rpc.has(Rpc.Trait.WAITS) && getMethodDescriptor().getType() != MethodType.UNARY;
        return rpc.effect() != Rpc.Effect.UNLOGGED && !rpc.writes(request) && !isEventStream;
    }

    Rpc rpc() {
        return rpc;
    }

    // States are immutable, and each change creates a new one.
    @SuppressWarnings("ReferenceEquality")
    @GuardedBy("this")
    private void recheck(AuthState state) {
        if (state == checked) {
            return;
        }
        checked = state;
        if (read != null) {
            rules.check(rpc, read, new Authorizer(state, member.applied().leases(), credentials));
        }
        if (watched != null
                && (!state.permissionsOf(watcher).readsAllOf(watched)
                        || !passwordOfWatcher(state).equals(watcherPassword))) {
            end(PERMISSIONS_CHANGED, new Metadata());
        }
    }

    @GuardedBy("this")
    private Optional<ByteString> passwordOfWatcher(AuthState state) {
        return state.findUser(watcher).map(User::getPassword);
    }

    @Override
    public synchronized void sendMessage(A message) {
        try {
            recheck(member.auth());
            if (message instanceof LeaseTimeToLiveResponse lease) {
                // Keys may have been attached since the request was checked.
                member.authorizer(credentials)
                        .requireLeaseKeys(Access.READ, Lists.transform(lease.getKeysList(), Bytes::fromByteString));
            }
            if (isServing && message instanceof Message response && !tryHold(response)) {
                throw memoryShareExceeded();
            }
        } catch (RequestRejectedException rejection) {
            reject(rejection);
        }
        if (audit != null) {
            audit.onResponse(message);
        }
        if (usage != null) {
            usage.onResponse(message, sizeOf(message));
        }
        stopServing();
        super.sendMessage(message);
    }

    /** A long response stays in the heap until the client reads it. Some have a reservation of their own. */
    private boolean tryHold(Message response) {
        return response instanceof PutResponse
                || response instanceof DeleteRangeResponse
                || response instanceof TxnResponse
                || response instanceof LeaseTimeToLiveResponse
                || response instanceof LeaseLeasesResponse
                || response instanceof LockResponse
                || response instanceof CampaignResponse
                || response.getSerializedSize() <= ResponseMemoryBudget.UNCOUNTED_BYTES
                || charged.account().tryCharge((long) RESPONSE_WEIGHT * response.getSerializedSize());
    }

    ClientCredentials credentials() {
        return credentials;
    }

    ChargedCall<Q, A> charged() {
        return charged;
    }

    RequestRejectedException memoryShareExceeded() {
        if (charged.keepsTooManyConnections()) {
            return new RequestRejectedException(EtcdError.TOO_MANY_REQUESTS, ChargedCall.TOO_MANY_CLOSED);
        }
        return new RequestRejectedException(
                EtcdError.TOO_MANY_REQUESTS,
                "the open calls and watches of " + charged.account().tenant()
                        + " have used up its share of the member's memory;"
                        + " close some of them, or increase PHAROS_HEAP");
    }

    /** The service holds the request of a unary call until it responds, also if the client cancels the call. */
    synchronized void startServing() {
        if (getMethodDescriptor().getType() == MethodType.UNARY) {
            isServing = true;
            charged.retain();
        }
        if (rpc == Rpc.AUTHENTICATE) {
            // A whole fleet may log in at once. The authenticator has a limit of its own, and throttles failures.
            charged.moveTo(new Tenant(Tenant.Kind.ADDRESS, credentials.address()));
        }
    }

    synchronized void stopServing() {
        if (isServing) {
            isServing = false;
            charged.release();
        }
    }

    void reject(RequestRejectedException rejection) {
        StatusRuntimeException error = AccessRules.toStatus(getMethodDescriptor(), rejection);
        end(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
    }

    @Override
    void end(Status status, Metadata trailers) {
        noteOutcome(status);
        super.end(status, trailers);
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        noteOutcome(status);
        read = null;
        stopServing();
        super.close(status, trailers);
    }

    void auditWatch(Status status) {
        if (usage != null) {
            usage.onWatchEnded(status);
        }
        if (audit != null) {
            audit.write(status);
        }
    }

    static long sizeOf(Object response) {
        return response instanceof EncodedMessage encoded
                ? encoded.sizeBytes()
                : ((Message) response).getSerializedSize();
    }

    void countRequest(Q request, boolean isAllowed) {
        if (usage != null) {
            usage.onRequest(request, isAllowed);
        }
    }

    void countEnd() {
        if (usage != null) {
            usage.count();
        }
    }

    /** Notes the outcome, for the audit log and the usage. */
    void noteOutcome(Status status) {
        if (usage != null) {
            usage.onClose(status);
        }
        if (audit != null) {
            audit.onEnd(status);
        }
    }
}
