package dev.pharos.server.cluster.leader;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.mvcc.KeyValueHash;
import dev.pharos.server.cluster.peer.PeerClient.PeerHashResponse;
import java.util.Optional;

/**
 * The result of requesting another member's hash.
 *
 * @param failure why there is no hash; empty if there is one
 */
record PeerHashResult(ClusterMember peer, Optional<PeerHashResponse> hash, String failure) {
    static PeerHashResult of(ClusterMember peer, PeerHashResponse hash) {
        return new PeerHashResult(peer, Optional.of(hash), "");
    }

    static PeerHashResult failed(ClusterMember peer, Throwable cause) {
        return new PeerHashResult(peer, Optional.empty(), String.valueOf(cause.getMessage()));
    }

    /** Whether both hashes cover the same records, which is the case if both members have the same compact revision. */
    boolean isComparableWith(KeyValueHash own) {
        return hash.filter(response -> response.compactRevision() == own.compactRevision())
                .isPresent();
    }

    boolean isComparableAndDiffersFrom(KeyValueHash own) {
        return isComparableWith(own) && differsFrom(own);
    }

    boolean differsFrom(KeyValueHash own) {
        return hash.filter(response -> response.hash() != Integer.toUnsignedLong(own.hash()))
                .isPresent();
    }
}
