package dev.pharos.server.cluster.leader;

import dev.pharos.kvstore.mvcc.KeyValueHash;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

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
                add(
                        membersByHash,
                        response.hash().orElseThrow().hash(),
                        response.peer().id());
                compared++;
            }
        }
        if (membersByHash.size() == 1) {
            return new CompactHashComparison(compared == responses.size() ? Result.EQUAL : Result.INCOMPLETE, Set.of());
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
