package dev.pharos.server.cluster.leader;

import static dev.pharos.server.cluster.leader.PeerHashResults.COMPACT_REVISION;
import static dev.pharos.server.cluster.leader.PeerHashResults.HASH;
import static dev.pharos.server.cluster.leader.PeerHashResults.LEADER;
import static dev.pharos.server.cluster.leader.PeerHashResults.REVISION;
import static dev.pharos.server.cluster.leader.PeerHashResults.noResponse;
import static dev.pharos.server.cluster.leader.PeerHashResults.own;
import static dev.pharos.server.cluster.leader.PeerHashResults.result;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.cluster.leader.CompactHashCheck.CompactHashComparison;
import dev.pharos.server.cluster.leader.CompactHashCheck.CompactHashComparison.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

class CompactHashComparisonTest {
    @Test
    void the_result_is_equal_only_if_all_members_were_compared() {
        assertThat(compare(result(2, HASH), result(3, HASH)).result()).isEqualTo(Result.EQUAL);
        assertThat(compare(result(2, HASH), noResponse(3)).result()).isEqualTo(Result.INCOMPLETE);
        assertThat(compare(result(2, HASH), result(3, HASH + 1, COMPACT_REVISION - 1, REVISION))
                        .result())
                .isEqualTo(Result.INCOMPLETE);
    }

    @Test
    void members_that_differ_from_the_majority_are_suspects_including_the_leader() {
        assertThat(compare(result(2, HASH), result(3, HASH + 1)).suspects()).containsExactly(3L);
        assertThat(compare(result(2, HASH + 1), result(3, HASH + 1)).suspects()).containsExactly(LEADER);
        assertThat(compare(result(2, HASH), result(3, HASH), result(4, HASH + 1), result(5, HASH + 2))
                        .suspects())
                .containsExactly(4L, 5L);
    }

    @Test
    void without_a_majority_the_whole_cluster_is_suspect() {
        assertThat(compare(result(2, HASH + 1)).suspects()).containsExactly(0L);
        assertThat(compare(result(2, HASH + 1), noResponse(3)).suspects()).containsExactly(0L);
        assertThat(compare(result(2, HASH + 1), result(3, HASH + 2)).result()).isEqualTo(Result.DIFFERENT);
    }

    private static CompactHashComparison compare(PeerHashResult... responses) {
        return CompactHashComparison.of(LEADER, own(HASH), List.of(responses));
    }
}
