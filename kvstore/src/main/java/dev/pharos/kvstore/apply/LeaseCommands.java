package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.apply.CommandExecutor.CommandContext;
import dev.pharos.kvstore.auth.AuthStore;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.lease.LeaseStore.StoredLease;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseCheckpoint;
import dev.pharos.wire.proto.etcdserverpb.LeaseCheckpointRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseCheckpointResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeResponse;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Optional;

/** Applies the granting, revoking and checkpointing of leases. */
final class LeaseCommands {
    private final LeaseStore leases;
    private final AuthStore auth;
    private final AppliedStateWriter persistence;

    LeaseCommands(LeaseStore leases, AuthStore auth, AppliedStateWriter persistence) {
        this.leases = leases;
        this.auth = auth;
        this.persistence = persistence;
    }

    /** Returns the result, or empty if the request is of another kind. */
    Optional<AppliedResult> execute(InternalRaftRequest request, CommandContext command) {
        if (request.hasLeaseGrant()) {
            return Optional.of(
                    grant(request.getLeaseGrant(), request.getHeader().getUsername(), command));
        }
        if (request.hasLeaseRevoke()) {
            return Optional.of(revoke(request.getLeaseRevoke(), command));
        }
        if (request.hasLeaseCheckpoint()) {
            return Optional.of(checkpoint(request.getLeaseCheckpoint(), command));
        }
        return Optional.empty();
    }

    private AppliedResult grant(LeaseGrantRequest request, String user, CommandContext command) {
        StoredLease lease = leases.grant(request.getID(), request.getTTL());
        String owner = auth.state().ownerName(user);
        persistence.save(lease, owner);
        if (!owner.isEmpty()) {
            leases.assign(lease.id(), new Tenant(Tenant.Kind.USER, owner));
        }
        return AppliedResult.of(LeaseGrantResponse.newBuilder()
                .setHeader(command.header())
                .setID(lease.id())
                .setTTL(lease.ttlSeconds())
                .build());
    }

    /** All keys of the lease are deleted in one revision, in key order. */
    private AppliedResult revoke(LeaseRevokeRequest request, CommandContext command) {
        for (Bytes key : leases.revoke(request.getID())) {
            command.txn().delete(KeyRange.single(key));
        }
        persistence.deleteLease(request.getID());
        return AppliedResult.of(
                LeaseRevokeResponse.newBuilder().setHeader(command.header()).build());
    }

    private AppliedResult checkpoint(LeaseCheckpointRequest request, CommandContext command) {
        for (LeaseCheckpoint checkpoint : request.getCheckpointsList()) {
            leases.checkpoint(checkpoint.getID(), checkpoint.getRemainingTTL())
                    .ifPresent(lease -> persistence.save(lease, leases.ownerOf(lease.id())));
        }
        return AppliedResult.of(
                LeaseCheckpointResponse.newBuilder().setHeader(command.header()).build());
    }
}
