package dev.pharos.server.cluster.leader;

import dev.pharos.kvstore.mvcc.KeyValueHash;
import dev.pharos.server.cluster.peer.PeerClient.PeerHashResponse;
import dev.pharos.server.observation.log.ServerLog;
import java.util.Optional;

/**
 * Compares the data that a restarted member finds on its disk with that of its peers, before it joins them. Peers that
 * don't respond, or that have another compact revision, are skipped.
 */
public final class InitialCorruptCheck {
    private final PeerHashCollector peerHashes;
    private final ServerLog log;

    public InitialCorruptCheck(PeerHashCollector peerHashes, ServerLog log) {
        this.peerHashes = peerHashes;
        this.log = log;
    }

    /** Runs the check and returns why this member must not start; empty if its data is consistent. */
    public Optional<String> findInconsistency() throws InterruptedException {
        String self = Long.toHexString(peerHashes.self());
        log.info("starting initial corruption check")
                .with("local-member-id", self)
                .with("timeout", peerHashes.timeout())
                .write();
        KeyValueHash own;
        try {
            own = peerHashes.state().store().hash().hashKv(0);
        } catch (RuntimeException unreadable) {
            return Optional.of(self + " failed to fetch hash (" + unreadable.getMessage() + ")");
        }
        boolean foundCorruption = false;
        for (PeerHashResult response : peerHashes.collect(own.revision())) {
            boolean isCorrupt = response.isComparableAndDiffersFrom(own);
            if (isCorrupt) {
                logDifference("found different hash values from remote peer", own, response);
            } else if (response.differsFrom(own)) {
                logDifference("found different compact revision values from remote peer", own, response);
            }
            foundCorruption |= isCorrupt;
        }
        if (foundCorruption) {
            return Optional.of(self + " found data inconsistency with peers");
        }
        log.info("initial corruption checking passed; no corruption")
                .with("local-member-id", self)
                .write();
        return Optional.empty();
    }

    private void logDifference(String message, KeyValueHash own, PeerHashResult response) {
        PeerHashResponse theirs = response.hash().orElseThrow();
        log.warn(message)
                .with("local-member-id", Long.toHexString(peerHashes.self()))
                .with("local-member-revision", own.revision())
                .with("local-member-compact-revision", own.compactRevision())
                .with("local-member-hash", Integer.toUnsignedLong(own.hash()))
                .with("remote-peer-id", response.peer().hexId())
                .with("remote-peer-endpoints", response.peer().peerUrls())
                .with("remote-peer-revision", theirs.revision())
                .with("remote-peer-compact-revision", theirs.compactRevision())
                .with("remote-peer-hash", theirs.hash())
                .write();
    }
}
