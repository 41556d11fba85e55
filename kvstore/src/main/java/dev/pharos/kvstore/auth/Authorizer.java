package dev.pharos.kvstore.auth;

import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permissions for one request. Each method throws a {@link RequestRejectedException} whose advice names what
 * is missing. As a {@link Rpc.Footprint}, it requires the permission for every access that is reported to it. While
 * authentication is disabled, everything is allowed. Used by one thread.
 */
public final class Authorizer implements Rpc.Footprint {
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

    /** Requires a user that exists. A certificate, or a token that etcd has signed, may outlive its user. */
    public void requireExistingUser() {
        requireUser();
        if (state.isEnabled() && state.findUser(user()).isEmpty()) {
            throw denied("");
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
        requireRoot("");
    }

    private void requireRoot(String alternative) {
        if (!isRoot()) {
            requireUser();
            throw state.findUser(user()).isEmpty()
                    ? new RequestRejectedException(EtcdError.USER_NOT_FOUND)
                    : denied(permissions().describeUser() + " lacks the role \"root\", which this request requires"
                            + alternative);
        }
    }

    /** Requires the role root or the role of a backup. */
    public void requireBackup() {
        if (isRoot() || !permissions().mayBackUp()) {
            requireRoot("; for a backup, use the credentials from: pharos apps add NAME --preset backup");
        } else {
            requireCurrentUser();
            hasUsedGrant = true;
        }
    }

    /**
     * Rejects the use of another application's lease. etcd has no such rule, so it must only be checked before a
     * proposal.
     */
    public void requireLeaseOwner(long id) {
        String owner = isRoot() ? "" : leases.ownerOf(id);
        if (!owner.isEmpty() && !permissions().application().equals(Optional.of(owner)) && state.isApplication(owner)) {
            throw denied(
                    "the lease " + Long.toHexString(id) + " belongs to another application; grant a lease of your own");
        }
    }

    @Override
    public void readUser(String name) {
        if (!isRoot() && !user().equals(name)) {
            requireRoot();
        }
    }

    @Override
    public void readRole(String role) {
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
            throw denied(permissions().explain(access, range));
        }
        hasUsedGrant = true;
    }

    @Override
    public void readKeys(KeyRange keys) {
        require(Access.READ, keys);
    }

    @Override
    public void writeKeys(KeyRange keys) {
        require(Access.WRITE, keys);
    }

    @Override
    public void readLease(long id) {
        requireLease(Access.READ, id);
    }

    @Override
    public void writeLease(long id) {
        if (writableLeases.add(id)) {
            requireLease(Access.WRITE, id);
        }
    }

    /** Requires access to all keys that are attached to a lease. */
    private void requireLease(Access access, long id) {
        if (!isRoot() && leases.attachedBytes(id) > 0) {
            requireAllowed(access, leases.allKeysMatch(id, permissions().keysFor(access)));
        }
    }

    @Override
    public void readAllLeases() {
        if (!isRoot()) {
            for (long id : leases.unsortedIds()) {
                readLease(id);
            }
        }
    }

    /** Requires access to keys that the caller hasn't named. The explanation must not reveal them. */
    public void requireLeaseKeys(Access access, List<Bytes> keys) {
        if (!keys.isEmpty() && !isRoot()) {
            requireAllowed(access, keys.stream().allMatch(permissions().keysFor(access)));
        }
    }

    private void requireAllowed(Access access, boolean areLeaseKeysAllowed) {
        requireCurrentUser();
        if (!areLeaseKeysAllowed) {
            throw denied(permissions().explain(access, "a key that is attached to the lease"));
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
                state.findUser(user()).isPresent() ? explanation : permissions().describeUser() + " does not exist");
    }
}
