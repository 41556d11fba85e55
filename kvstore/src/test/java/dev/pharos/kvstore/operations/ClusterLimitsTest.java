package dev.pharos.kvstore.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.operations.ClusterLimits.MemberLimits;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterLimitsTest {
    private static final MemberLimits OWN = new MemberLimits(9, 9, 9, 9, 5);
    private static final MemberLimits OTHER = new MemberLimits(1, 2, 3, 4, 6);
    private static final MemberLimits SMALLEST = new MemberLimits(1, 2, 3, 4, 5);

    @TempDir
    private Path directory;

    private ClusterState cluster = clusterOf(1, 2);

    private static ClusterState clusterOf(long... ids) {
        return new ClusterState(
                LongStream.of(ids)
                        .boxed()
                        .collect(Collectors.toMap(id -> id, id -> ClusterMember.voter(id, List.of()))),
                Set.of(),
                "");
    }

    private ClusterLimits start() {
        return new ClusterLimits(1, OWN, () -> cluster, directory.resolve("limits"));
    }

    @Test
    void entries_carry_limits_only_while_all_members_enforce_them() {
        ClusterLimits limits = start();
        assertThat(limits.current().forEntries()).isEmpty();
        for (String foreign : List.of("", "v2,1,1,1,1,1,1", "v1,1,x", "v1,0,0,0,0,0,0")) {
            limits.onAnnounced(2, OTHER.encode());
            assertThat(limits.current().forEntries()).isPresent();
            limits.onAnnounced(2, foreign);
            assertThat(limits.current().forEntries()).isEmpty();
        }
        limits.onAnnounced(2, OTHER.encode());
        cluster = clusterOf(1, 2, 3);
        assertThat(limits.current().forEntries()).isEmpty();
        assertThat(limits.smallest()).isEqualTo(SMALLEST);
    }

    @Test
    void the_limits_of_a_member_hold_across_a_restart_until_it_is_removed() {
        ClusterLimits limits = start();
        limits.onAnnounced(2, OTHER.encode());
        limits.save();

        ClusterLimits restarted = start();
        assertThat(restarted.smallest()).isEqualTo(SMALLEST);
        cluster = clusterOf(1);
        assertThat(restarted.smallest()).isEqualTo(OWN);
    }
}
