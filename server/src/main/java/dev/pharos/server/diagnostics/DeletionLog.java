package dev.pharos.server.diagnostics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.auth.AuthInfo;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.ResponseOp;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Records which kind of command, and which user, deleted keys in recent revisions. The store's history has neither.
 * Thread-safe.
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

    /** By revision. */
    @GuardedBy("this")
    private final NavigableMap<Long, Deletion> deletions = new TreeMap<>();

    /**
     * Returns the observer of applied commands, for the apply thread. It uses the type of the response, because an
     * entry of a peer may have several commands, of which only one is executed.
     *
     * @param startRevision the revision of the store before the first command
     */
    public BiConsumer<InternalRaftRequest, AppliedResult> observer(long startRevision) {
        return (request, result) -> {
            Object response = result.isRejected() ? "" : result.response(Object.class);
            String user = request.getHeader().getUsername();
            if (response instanceof DeleteRangeResponse deletion && deletion.getDeleted() > 0) {
                add(deletion.getHeader(), new Deletion(Cause.DELETED, user));
            } else if (response instanceof TxnResponse txn && hasDeletions(txn)) {
                add(txn.getHeader(), new Deletion(Cause.DELETED, user));
            } else if (response instanceof LeaseRevokeResponse revoke
                    && revoke.getHeader().getRevision() > startRevision) {
                boolean isExpiry = request.getHeader().getAuthRevision() == AuthInfo.SYSTEM.revision();
                add(
                        revoke.getHeader(),
                        isExpiry ? new Deletion(Cause.LEASE_EXPIRED, "") : new Deletion(Cause.LEASE_REVOKED, user));
            }
        };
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

    /** The first command of a revision wins, because revoking a lease without keys reports the previous revision. */
    private synchronized void add(ResponseHeader header, Deletion deletion) {
        deletions.putIfAbsent(header.getRevision(), deletion);
        if (deletions.size() > MAX_DELETIONS) {
            deletions.pollFirstEntry();
        }
    }

    /** Returns whether a revision is known to be the expiry of a lease. */
    public boolean isExpiry(long revision) {
        return find(revision).map(Deletion::cause).equals(Optional.of(Cause.LEASE_EXPIRED));
    }

    /** Returns the command that deleted keys in a revision; empty if the revision is too old. */
    public synchronized Optional<Deletion> find(long revision) {
        return Optional.ofNullable(deletions.get(revision));
    }
}
