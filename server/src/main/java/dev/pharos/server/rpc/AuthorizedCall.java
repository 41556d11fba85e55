package dev.pharos.server.rpc;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.Authorizer;
import dev.pharos.kvstore.auth.UserPermissions;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.server.auth.ClientCredentials;
import dev.pharos.server.rpc.AccessRules.AccessRule;
import dev.pharos.wire.proto.authpb.User;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.value.Bytes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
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

    private final MemberContext member;
    private final AccessRule<Q> rule;
    private final ClientCredentials credentials;
    private final @Nullable CallAudit audit;

    /** The state that was checked last. Guarded by {@code this}, like the fields below. */
    private @Nullable AuthState checked;

    private @Nullable Q read;
    private String watcher = "";
    private Optional<ByteString> watcherPassword = Optional.empty();

    /** Covers all watches that were created on this stream; null if there were none. */
    private @Nullable UserPermissions watched;

    AuthorizedCall(
            ServerCall<Q, A> call,
            MemberContext member,
            AccessRule<Q> rule,
            ClientCredentials credentials,
            @Nullable CallAudit audit) {
        super(call);
        this.member = member;
        this.rule = rule;
        this.credentials = credentials;
        this.audit = audit;
    }

    /** Checks a request, and returns the refusal if it isn't allowed. */
    synchronized Optional<RequestRejectedException> authorize(Q request) {
        AuthState state = member.auth();
        Authorizer authorizer = new Authorizer(state, member.applied().leases(), credentials);
        boolean isAllowed = false;
        try {
            recheck(state);
            if (state.isEnabled()) {
                rule.check().accept(authorizer, request);
            }
            isAllowed = true;
        } catch (RequestRejectedException refusal) {
            return Optional.of(refusal);
        } finally {
            if (audit != null) {
                audit.onRequest(request, authorizer, isAllowed);
            }
        }
        read = rule.isRead().test(request) ? request : null;
        if (request instanceof WatchRequest watch && watch.hasCreateRequest()) {
            watcher = authorizer.user();
            watcherPassword = passwordOfWatcher(state);
            watched = state.permissionsOf(watcher);
            auditWatch(Status.OK);
        }
        return Optional.empty();
    }

    // States are immutable, and each change creates a new one.
    @SuppressWarnings("ReferenceEquality")
    private void recheck(AuthState state) {
        if (state == checked) {
            return;
        }
        checked = state;
        if (read != null) {
            rule.check().accept(new Authorizer(state, member.applied().leases(), credentials), read);
        }
        if (watched != null
                && (!state.permissionsOf(watcher).readsAllOf(watched)
                        || !passwordOfWatcher(state).equals(watcherPassword))) {
            end(PERMISSIONS_CHANGED, new Metadata());
        }
    }

    private Optional<ByteString> passwordOfWatcher(AuthState state) {
        return state.findUser(watcher).map(User::getPassword);
    }

    @Override
    public synchronized void sendMessage(A message) {
        try {
            recheck(member.auth());
            if (message instanceof LeaseTimeToLiveResponse lease) {
                // The keys come from the leader, which may know more of them than this member has checked.
                member.authorizer(credentials)
                        .requireLeaseKeys(Access.READ, Lists.transform(lease.getKeysList(), Bytes::fromByteString));
            }
        } catch (RequestRejectedException refusal) {
            refuse(refusal);
        }
        if (audit != null) {
            audit.onResponse(message);
        }
        super.sendMessage(message);
    }

    void refuse(RequestRejectedException refusal) {
        StatusRuntimeException error = rule.toStatus().apply(refusal);
        end(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
    }

    @Override
    void end(Status status, Metadata trailers) {
        auditEnd(status);
        super.end(status, trailers);
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        auditEnd(status);
        read = null;
        super.close(status, trailers);
    }

    void auditWatch(Status status) {
        if (audit != null) {
            audit.write(status);
        }
    }

    void auditEnd(Status status) {
        if (audit != null) {
            audit.onEnd(status);
        }
    }
}
