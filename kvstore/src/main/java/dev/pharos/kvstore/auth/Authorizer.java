package dev.pharos.kvstore.auth;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permissions for one request. Each method throws a {@link RequestRejectedException} whose advice names what
 * is missing. While authentication is disabled, everything is allowed. Used by one thread.
 */
public final class Authorizer {
    private final AuthState state;
    private final LeaseStore leases;
    private final Caller caller;
    private final Set<Long> writableLeases = new HashSet<>();
    private @Nullable AuthInfo info;
    private boolean hasUsedGrant;

    /** Creates an authorizer. It identifies the caller only if a check needs that. */
    public Authorizer(AuthState state, LeaseStore leases, Caller caller) {
        this.state = state;
        this.leases = leases;
        this.caller = caller;
    }

    private AuthInfo info() {
        if (info == null) {
            info = caller.identify(state);
        }
        return info;
    }

    /** Returns the caller's name; empty if no check has identified it. */
    public String user() {
        return info == null ? "" : info.user();
    }

    /** Whether a check has passed because of a permission or the role root, or authentication is disabled. */
    public boolean hasUsedGrant() {
        return hasUsedGrant || !state.isEnabled();
    }

    /** Rejects an invalid token, but not a missing one. */
    public void rejectInvalidToken() {
        if (state.isEnabled()) {
            info();
        }
    }

    public void requireUser() {
        if (state.isEnabled() && info().user().isEmpty()) {
            throw new RequestRejectedException(EtcdError.USER_EMPTY);
        }
    }

    /** Requires credentials that were valid at the current auth revision. */
    public void requireCurrentUser() {
        if (state.isEnabled() && Long.compareUnsigned(info().revision(), state.revision()) < 0) {
            throw new RequestRejectedException(
                    info().revision() == 0 ? EtcdError.USER_EMPTY : EtcdError.AUTH_OLD_REVISION);
        }
    }

    public void requireRoot() {
        if (!isRoot()) {
            requireUser();
            throw state.findUser(user()).isEmpty()
                    ? new RequestRejectedException(EtcdError.USER_NOT_FOUND)
                    : denied(permissions().describeUser() + " may not make this call; it needs the role \"root\"");
        }
    }

    public void requireRootOrUser(String name) {
        if (!isRoot() && !user().equals(name)) {
            requireRoot();
        }
    }

    public void requireRootOrRole(String role) {
        if (!isRoot()
                && state.findUser(user())
                        .filter(user -> user.getRolesList().contains(role))
                        .isEmpty()) {
            requireRoot();
        }
    }

    public void require(Access access, KeyRange range) {
        requireCurrentUser();
        if (state.isEnabled() && !permissions().allows(access, range)) {
            throw denied(permissions().explain(access, range.toShortString()));
        }
        hasUsedGrant = true;
    }

    public void checkRange(RangeRequest request) {
        require(Access.READ, KeyRange.from(request.getKey(), request.getRangeEnd()));
    }

    /** A key that is attached to a lease takes part in deciding who may revoke it, so its other keys count, too. */
    public void checkPut(PutRequest request) {
        KeyRange key = KeyRange.from(request.getKey(), ByteString.EMPTY);
        require(Access.WRITE, key);
        if (request.getLease() != 0 && writableLeases.add(request.getLease())) {
            requireLease(Access.WRITE, request.getLease());
        }
        if (request.getPrevKv()) {
            require(Access.READ, key);
        }
    }

    public void checkDelete(DeleteRangeRequest request) {
        KeyRange range = KeyRange.from(request.getKey(), request.getRangeEnd());
        require(Access.WRITE, range);
        if (request.getPrevKv()) {
            require(Access.READ, range);
        }
    }

    /** Checks the comparisons and both branches, at every level of nesting. */
    public void checkTxn(TxnRequest request) {
        for (Compare compare : request.getCompareList()) {
            require(Access.READ, KeyRange.from(compare.getKey(), compare.getRangeEnd()));
        }
        checkBranch(request.getSuccessList());
        checkBranch(request.getFailureList());
    }

    private void checkBranch(List<RequestOp> operations) {
        for (RequestOp operation : operations) {
            switch (operation.getRequestCase()) {
                case REQUEST_RANGE -> checkRange(operation.getRequestRange());
                case REQUEST_PUT -> checkPut(operation.getRequestPut());
                case REQUEST_DELETE_RANGE -> checkDelete(operation.getRequestDeleteRange());
                case REQUEST_TXN -> checkTxn(operation.getRequestTxn());
                case REQUEST_NOT_SET -> {}
            }
        }
    }

    /** Requires access to all keys that are attached to a lease. */
    public void requireLease(Access access, long id) {
        if (!isRoot()) {
            requireLeaseKeys(access, leases.unsortedKeysOf(id));
        }
    }

    public void requireAllLeases(Access access) {
        if (!isRoot()) {
            for (long id : leases.ids()) {
                requireLease(access, id);
            }
        }
    }

    /** Requires access to keys that the caller hasn't named. The explanation must not reveal them. */
    public void requireLeaseKeys(Access access, List<Bytes> keys) {
        if (keys.isEmpty() || isRoot()) {
            return;
        }
        requireCurrentUser();
        UserPermissions granted = permissions();
        if (!keys.stream().allMatch(key -> granted.allows(access, KeyRange.single(key)))) {
            throw denied(granted.explain(access, "a key that is attached to the lease"));
        }
        hasUsedGrant = true;
    }

    private boolean isRoot() {
        boolean isRoot = !state.isEnabled() || permissions().isRoot();
        hasUsedGrant |= isRoot;
        return isRoot;
    }

    private UserPermissions permissions() {
        return state.permissionsOf(info().user());
    }

    private RequestRejectedException denied(String explanation) {
        return new RequestRejectedException(
                EtcdError.PERMISSION_DENIED,
                state.findUser(user()).isPresent() ? explanation : permissions().describeUser() + " doesn't exist");
    }
}
