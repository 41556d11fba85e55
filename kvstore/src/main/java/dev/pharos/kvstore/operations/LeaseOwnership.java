package dev.pharos.kvstore.operations;

import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.Caller;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.auth.UserPermissions;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.quota.RequestedChanges;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.pharospb.ReleaseRequest;
import dev.pharos.wire.value.Bytes;
import java.security.SecureRandom;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Keeps other users away from the leases of applications (ADR 50).
 *
 * <p>The owner of a lease is stored with the lease, so it says nothing about a lease that has expired, or whose grant
 * this member has not applied yet. Applications therefore get their IDs from a reserved range. Only root may request
 * such an ID, and a member catches up before it decides about one that it does not know.
 */
final class LeaseOwnership {
    /** A client that chooses random IDs hits the reserved range once in eight million grants. */
    private static final int RANDOM_BITS = 40;

    private static final long RESERVED = 0x617070;

    /** Every user may access a lease without keys unless an application owns it, so IDs must be unpredictable. */
    private static final SecureRandom RANDOM = new SecureRandom();

    private LeaseOwnership() {}

    private static boolean isReserved(long id) {
        return id >>> RANDOM_BITS == RESERVED;
    }

    /**
     * Returns the ID for a new lease.
     *
     * @param requested the ID that the client has chosen, or 0
     */
    static long chooseId(MemberContext member, Principal principal, long requested) {
        UserPermissions user = member.auth().permissionsOf(principal.user());
        if (isReserved(requested) && !user.isRoot()) {
            throw new RequestRejectedException(
                    EtcdError.PERMISSION_DENIED,
                    "the lease ID " + Long.toHexString(requested)
                            + " is reserved for applications; let the server choose the ID");
        }
        long id = requested;
        while (id == 0 || (requested == 0 && member.applied().leases().exists(id))) {
            id = user.application().isPresent()
                    ? RESERVED << RANDOM_BITS | RANDOM.nextLong(1L << RANDOM_BITS)
                    : RANDOM.nextLong(1, Long.MAX_VALUE);
        }
        return id;
    }

    /** Continues with a write unless it revokes, or attaches a key to, the lease of another application. */
    static <T> CompletionStage<T> check(
            MemberContext member,
            Caller caller,
            RequestedChanges changes,
            Executor executor,
            Supplier<CompletionStage<T>> write) {
        if (!member.auth().isEnabled()) {
            return write.get();
        }
        Set<Long> leases = changes.leases();
        Supplier<CompletionStage<T>> checked = () -> {
            leases.forEach(member.authorizer(caller)::requireLeaseOwner);
            return write.get();
        };
        return leases.stream()
                        .anyMatch(id ->
                                isReserved(id) && !member.applied().leases().exists(id))
                ? member.reads().confirm().thenComposeAsync(current -> checked.get(), executor)
                : checked.get();
    }

    /** Returns whether all keys of a release exist, and are attached to leases of the caller. */
    static boolean isHolder(MemberContext member, Principal principal, ReleaseRequest release) {
        AuthState auth = member.auth();
        LeaseStore leases = member.applied().leases();
        ReadView view = member.store().view();
        return release.getKeysList().stream().map(Bytes::fromByteString).allMatch(key -> {
            IndexEntry entry = view.entry(key);
            return entry != null
                    && entry.isLive()
                    && entry.createRevision() == release.getCreateRevision()
                    && (!auth.isEnabled()
                            || leases.ownerOf(leases.leaseOf(key)).equals(auth.ownerName(principal.user())));
        });
    }
}
