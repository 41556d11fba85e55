package dev.pharos.server.cluster.leader;

import dev.pharos.kvstore.mvcc.KeyValueHash;
import dev.pharos.kvstore.mvcc.StoreHash;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.server.observation.log.ServerLog;
import java.util.List;

/** Compares the latest data of all members. Hashes the whole store twice. */
final class PeriodicCorruptCheck implements CorruptionCheck {
    private final MemberContext member;
    private final PeerHashCollector peerHashes;
    private final CorruptAlarmRaiser alarm;
    private final ServerLog log;

    PeriodicCorruptCheck(MemberContext member, PeerHashCollector peerHashes, ServerLog log) {
        this.member = member;
        this.peerHashes = peerHashes;
        this.alarm = new CorruptAlarmRaiser(member);
        this.log = log;
    }

    @Override
    public void run() throws InterruptedException {
        StoreHash store = member.store().hash();
        KeyValueHash before = store.hashKv(0);
        List<PeerHashResult> responses = peerHashes.collect(before.revision());
        member.reads().confirm().join();
        KeyValueHash after = member.store().hash().hashKv(0);
        PeriodicHashComparison.of(member.memberId(), before, responses, after).ifPresent(mismatch -> {
            log.warn(mismatch.reason())
                    .with("leader-revision", after.revision())
                    .with("leader-compact-revision", after.compactRevision())
                    .with("leader-hash", Integer.toUnsignedLong(before.hash()))
                    .with("follower-peer-id", Long.toHexString(mismatch.suspect()))
                    .write();
            alarm.raise(mismatch.suspect());
        });
        long checked = responses.stream()
                .filter(response -> response.hash().isPresent())
                .count();
        log.info("finished peer corruption check")
                .with("number-of-peers-checked", checked)
                .write();
    }
}
