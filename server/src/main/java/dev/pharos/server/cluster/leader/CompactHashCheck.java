package dev.pharos.server.cluster.leader;

import dev.pharos.kvstore.mvcc.KeyValueHash;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.server.cluster.leader.CompactHashCheck.CompactHashComparison.Result;
import dev.pharos.server.observation.log.ServerLog;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/**
 * Compares the hashes that all members computed during their compactions, so no member has to read its store for it.
 * Starts with the latest compaction and goes back until a hash could be compared with all members, or differs.
 * Compactions whose hashes matched on all members are not checked again. Owned by the thread that runs it.
 */
final class CompactHashCheck {
    private final MemberContext member;
    private final PeerHashCollector peerHashes;
    private final LongConsumer raiseAlarm;
    private final ServerLog log;
    private long lastCheckedRevision;

    CompactHashCheck(MemberContext member, PeerHashCollector peerHashes, LongConsumer raiseAlarm, ServerLog log) {
        this.member = member;
        this.peerHashes = peerHashes;
        this.raiseAlarm = raiseAlarm;
        this.log = log;
    }

    void run() throws InterruptedException {
        int checked = 0;
        for (KeyValueHash hash : uncheckedHashes()) {
            checked++;
            if (compareWithPeers(hash)) {
                break;
            }
        }
        log.info("finished compaction hash check")
                .with("number-of-hashes-checked", checked)
                .write();
    }

    /** The hashes that weren't checked yet, the latest first. */
    private List<KeyValueHash> uncheckedHashes() {
        return member.store().hash().ofCompactions().stream()
                .filter(hash -> hash.revision() > lastCheckedRevision)
                .sorted(Comparator.comparingLong(KeyValueHash::revision).reversed())
                .toList();
    }

    private boolean compareWithPeers(KeyValueHash hash) throws InterruptedException {
        List<PeerHashResult> responses = peerHashes.collect(hash.revision());
        if (responses.isEmpty()) {
            return false;
        }
        CompactHashComparison comparison = CompactHashComparison.of(member.memberId(), hash, responses);
        switch (comparison.result()) {
            case EQUAL -> {
                lastCheckedRevision = hash.revision();
                logResult("successfully checked hash on whole cluster", hash);
            }
            case INCOMPLETE ->
                logResult("skipped revision in compaction hash check; was not able to check all peers", hash);
            case DIFFERENT -> raiseAlarms(comparison.suspects(), hash);
        }
        return comparison.result() != Result.INCOMPLETE;
    }

    private void logResult(String message, KeyValueHash hash) {
        log.info(message)
                .with("revision", hash.revision())
                .with("compact-revision", hash.compactRevision())
                .write();
    }

    private void raiseAlarms(Set<Long> suspects, KeyValueHash hash) {
        log.error("detected compaction hash mismatch")
                .with("leader-id", Long.toHexString(member.memberId()))
                .with("leader-revision", hash.revision())
                .with("leader-compact-revision", hash.compactRevision())
                .with("leader-hash", Integer.toUnsignedLong(hash.hash()))
                .with("peer-ids", suspects.stream().map(Long::toHexString).toList())
                .write();
        suspects.forEach(raiseAlarm::accept);
    }

    /**
     * The result of comparing all members' hashes of one compaction. The majority counts as correct.
     *
     * @param suspects the members that differ from the majority; only 0 if there is no majority
     */
    record CompactHashComparison(Result result, Set<Long> suspects) {
        /** Member 0 stands for the whole cluster: without a majority, any member may be corrupt. */
        private static final Set<Long> WHOLE_CLUSTER = Set.of(0L);

        enum Result {
            /** All members have the same hash. */
            EQUAL,
            /** No hash differs, but some members couldn't be compared. */
            INCOMPLETE,
            DIFFERENT
        }

        static CompactHashComparison of(long leader, KeyValueHash own, List<PeerHashResult> responses) {
            Map<Long, Set<Long>> membersByHash = new HashMap<>();
            add(membersByHash, Integer.toUnsignedLong(own.hash()), leader);
            int compared = 0;
            for (PeerHashResult response : responses) {
                if (response.isComparableWith(own)) {
                    long hash = response.hash().orElseThrow().hash();
                    add(membersByHash, hash, response.peer().id());
                    compared++;
                }
            }
            if (membersByHash.size() == 1) {
                return new CompactHashComparison(
                        compared == responses.size() ? Result.EQUAL : Result.INCOMPLETE, Set.of());
            }
            return new CompactHashComparison(Result.DIFFERENT, outsideMajority(membersByHash, responses.size() + 1));
        }

        private static void add(Map<Long, Set<Long>> membersByHash, long hash, long member) {
            membersByHash.computeIfAbsent(hash, first -> new TreeSet<>()).add(member);
        }

        private static Set<Long> outsideMajority(Map<Long, Set<Long>> membersByHash, int members) {
            Set<Long> outside = new TreeSet<>();
            boolean hasMajority = false;
            for (Set<Long> agreeing : membersByHash.values()) {
                if (agreeing.size() > members / 2) {
                    hasMajority = true;
                } else {
                    outside.addAll(agreeing);
                }
            }
            return hasMajority ? outside : WHOLE_CLUSTER;
        }
    }
}
