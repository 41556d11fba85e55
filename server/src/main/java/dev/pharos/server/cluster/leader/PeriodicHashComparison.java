package dev.pharos.server.cluster.leader;

import dev.pharos.kvstore.mvcc.KeyValueHash;
import dev.pharos.server.cluster.peer.PeerHashResponse;
import java.util.List;
import java.util.Optional;

/**
 * The result of comparing all members' latest data, if there is a mismatch.
 *
 * @param suspect the member whose data differs from the leader's; the leader itself if its own two hashes differ
 */
record PeriodicHashComparison(long suspect, String reason) {
    /**
     * Compares the hashes of one check.
     *
     * @param before the leader's hash, computed before the others were asked for theirs at its revision
     * @param after the leader's hash once it had applied everything that the others may have had
     */
    static Optional<PeriodicHashComparison> of(
            long leader, KeyValueHash before, List<PeerHashResult> responses, KeyValueHash after) {
        boolean isSameState =
                before.revision() == after.revision() && before.compactRevision() == after.compactRevision();
        if (isSameState && before.hash() != after.hash()) {
            return Optional.of(new PeriodicHashComparison(leader, "found hash mismatch"));
        }
        for (PeerHashResult response : responses) {
            Optional<PeriodicHashComparison> mismatch = response.hash()
                    .flatMap(hash -> reason(hash, after))
                    .or(() -> response.isComparableAndDiffersFrom(before)
                            ? Optional.of("same compact revision then hashes must match")
                            : Optional.empty())
                    .map(reason -> new PeriodicHashComparison(response.peer().id(), reason));
            if (mismatch.isPresent()) {
                return mismatch;
            }
        }
        return Optional.empty();
    }

    private static Optional<String> reason(PeerHashResponse theirs, KeyValueHash after) {
        if (theirs.revision() > after.revision()) {
            return Optional.of("revision from follower must be less than or equal to leader's");
        }
        return theirs.compactRevision() > after.compactRevision()
                ? Optional.of("compact revision from follower must be less than or equal to leader's")
                : Optional.empty();
    }
}
