package dev.pharos.server.cluster.leader;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.mvcc.KeyValueHash;
import dev.pharos.server.cluster.peer.PeerClient.PeerHashResponse;
import java.io.IOException;
import java.util.List;

/** Sample results of hash requests to other members. */
final class PeerHashResults {
    static final long LEADER = 1;
    static final long REVISION = 100;
    static final long COMPACT_REVISION = 50;
    static final int HASH = 0xfedcba98;

    private PeerHashResults() {}

    static KeyValueHash own(int hash) {
        return new KeyValueHash(hash, REVISION, COMPACT_REVISION);
    }

    static PeerHashResult result(long peer, int hash) {
        return result(peer, hash, COMPACT_REVISION, REVISION);
    }

    static PeerHashResult result(long peer, int hash, long compacted, long revision) {
        return PeerHashResult.of(member(peer), new PeerHashResponse(Integer.toUnsignedLong(hash), compacted, revision));
    }

    static PeerHashResult noResponse(long peer) {
        return PeerHashResult.failed(member(peer), new IOException("nobody there"));
    }

    private static ClusterMember member(long id) {
        return ClusterMember.voter(id, List.of("http://127.0.0.1:1"));
    }
}
