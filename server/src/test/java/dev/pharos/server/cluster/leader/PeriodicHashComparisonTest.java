package dev.pharos.server.cluster.leader;

import static dev.pharos.server.cluster.leader.PeerHashResults.COMPACT_REVISION;
import static dev.pharos.server.cluster.leader.PeerHashResults.HASH;
import static dev.pharos.server.cluster.leader.PeerHashResults.LEADER;
import static dev.pharos.server.cluster.leader.PeerHashResults.REVISION;
import static dev.pharos.server.cluster.leader.PeerHashResults.noResponse;
import static dev.pharos.server.cluster.leader.PeerHashResults.own;
import static dev.pharos.server.cluster.leader.PeerHashResults.result;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.mvcc.KeyValueHash;
import dev.pharos.server.cluster.leader.CorruptionCheckScheduler.PeriodicHashComparison;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PeriodicHashComparisonTest {
    @Test
    void equal_or_missing_hashes_raise_no_suspicion() {
        assertThat(compare(result(2, HASH), noResponse(3))).isEmpty();
    }

    @Test
    void a_member_with_another_hash_is_suspect() {
        assertThat(compare(result(2, HASH), result(3, HASH + 1)))
                .map(PeriodicHashComparison::suspect)
                .contains(3L);
    }

    @Test
    void hashes_of_other_compact_revisions_are_not_compared() {
        assertThat(compare(result(2, HASH + 1, COMPACT_REVISION - 1, REVISION))).isEmpty();
    }

    @Test
    void a_member_ahead_of_the_leader_is_suspect() {
        assertThat(compare(result(2, HASH, COMPACT_REVISION, REVISION + 1)))
                .map(PeriodicHashComparison::suspect)
                .contains(2L);
        assertThat(compare(result(2, HASH, COMPACT_REVISION + 1, REVISION)))
                .map(PeriodicHashComparison::suspect)
                .contains(2L);
    }

    @Test
    void a_member_that_advanced_with_the_leader_is_not_ahead() {
        KeyValueHash after = new KeyValueHash(7, REVISION + 1, COMPACT_REVISION + 1);
        assertThat(PeriodicHashComparison.of(
                        LEADER, own(HASH), List.of(result(2, HASH + 1, COMPACT_REVISION + 1, REVISION + 1)), after))
                .isEmpty();
    }

    @Test
    void a_leader_with_two_different_hashes_is_suspect() {
        assertThat(PeriodicHashComparison.of(LEADER, own(HASH), List.of(result(2, HASH + 1)), own(HASH + 1)))
                .map(PeriodicHashComparison::suspect)
                .contains(LEADER);
    }

    private static Optional<PeriodicHashComparison> compare(PeerHashResult... responses) {
        return PeriodicHashComparison.of(LEADER, own(HASH), List.of(responses), own(HASH));
    }
}
