package dev.pharos.server.console.cluster;

import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.auth.AuthInfo;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeResponse;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.ResponseOp;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Remembers which kind of command deleted keys in recent revisions, and for whom. The store's history doesn't have
 * that. Thread-safe.
 */
public final class DeletionLog {
    private static final int MAX_DELETIONS = 8192;

    /** The kinds of commands that delete keys. */
    public enum Cause {
        DELETED,
        LEASE_REVOKED,
        LEASE_EXPIRED
    }

    /**
     * A command that deleted keys.
     *
     * @param user empty without authentication, and for an expiry
     */
    public record Deletion(Cause cause, String user) {}

    /** By revision; guarded by {@code this}. */
    private final NavigableMap<Long, Deletion> deletions = new TreeMap<>();

    /** The revision after the previous write; 0 before the first one. Owned by the apply thread. */
    private long lastRevision;

    /** Called on the apply thread for each command. */
    public void onApplied(InternalRaftRequest request, AppliedResult result) {
        if (result.isRejected()) {
            return;
        }
        if (request.hasPut()) {
            lastRevision = result.response(PutResponse.class).getHeader().getRevision();
        } else if (request.hasDeleteRange()) {
            DeleteRangeResponse response = result.response(DeleteRangeResponse.class);
            onWrite(response.getHeader(), response.getDeleted() > 0, request, Cause.DELETED);
        } else if (request.hasTxn()) {
            TxnResponse response = result.response(TxnResponse.class);
            onWrite(response.getHeader(), hasDeletions(response), request, Cause.DELETED);
        } else if (request.hasLeaseRevoke()) {
            ResponseHeader header = result.response(LeaseRevokeResponse.class).getHeader();
            boolean isExpiry = request.getHeader().getAuthRevision() == AuthInfo.SYSTEM.revision();
            // A lease without keys doesn't get a revision of its own.
            boolean hadKeys = lastRevision > 0 && header.getRevision() > lastRevision;
            onWrite(header, hadKeys, request, isExpiry ? Cause.LEASE_EXPIRED : Cause.LEASE_REVOKED);
        }
    }

    private static boolean hasDeletions(TxnResponse txn) {
        for (ResponseOp response : txn.getResponsesList()) {
            if (response.getResponseDeleteRange().getDeleted() > 0
                    || (response.hasResponseTxn() && hasDeletions(response.getResponseTxn()))) {
                return true;
            }
        }
        return false;
    }

    private void onWrite(ResponseHeader header, boolean hasDeleted, InternalRaftRequest request, Cause cause) {
        lastRevision = header.getRevision();
        if (hasDeleted) {
            add(
                    lastRevision,
                    new Deletion(
                            cause,
                            cause == Cause.LEASE_EXPIRED
                                    ? ""
                                    : request.getHeader().getUsername()));
        }
    }

    private synchronized void add(long revision, Deletion deletion) {
        deletions.put(revision, deletion);
        if (deletions.size() > MAX_DELETIONS) {
            deletions.pollFirstEntry();
        }
    }

    /** Returns the command that deleted keys in a revision; empty if it is too long ago. */
    public synchronized Optional<Deletion> find(long revision) {
        return Optional.ofNullable(deletions.get(revision));
    }
}
