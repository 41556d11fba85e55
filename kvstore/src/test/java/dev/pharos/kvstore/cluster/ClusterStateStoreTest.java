package dev.pharos.kvstore.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.cluster.ClusterStateStore.ClusterPersistence;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterStateStoreTest {
    private final List<String> rows = new ArrayList<>();
    private final ClusterStateStore book = new ClusterStateStore(
            ClusterState.EMPTY,
            new ClusterPersistence() {
                @Override
                public void save(ClusterMember member) {
                    rows.add("stored " + member.hexId() + " " + member.name());
                }

                @Override
                public void deleteMember(long id) {
                    rows.add("removed " + Long.toHexString(id));
                }

                @Override
                public void saveVersion(String version) {
                    rows.add("version " + version);
                }

                @Override
                public void saveDowngrade(DowngradeTarget downgrade) {
                    rows.add("downgrade " + downgrade.target());
                }
            },
            (cluster, v2Writes) -> {});

    @Test
    void members_are_listed_by_their_unsigned_ids() {
        book.put(ClusterMember.voter(-1, List.of("http://c:1")));
        book.put(ClusterMember.voter(2, List.of("http://a:1")));

        assertThat(book.state().sorted()).extracting(ClusterMember::id).containsExactly(2L, -1L);
        assertThat(book.state().isPeerUrlTaken(List.of("http://c:1"), 0)).isTrue();
        assertThat(book.state().isPeerUrlTaken(List.of("http://d:1"), 0)).isFalse();
    }

    @Test
    void attributes_of_removed_members_are_ignored() {
        book.put(ClusterMember.voter(2, List.of("http://a:1")));
        book.publish(2, "n", List.of("http://a:2"));
        book.remove(2);
        book.publish(2, "again", List.of());

        assertThat(book.state().members()).isEmpty();
        assertThat(book.state().removed()).containsExactly(2L);
        assertThat(rows).containsExactly("stored 2 ", "stored 2 n", "removed 2");
    }

    @Test
    void a_downgrade_is_kept_during_other_changes() {
        book.setDowngrade(DowngradeTarget.ofVersion("3.5.0"));
        book.put(ClusterMember.voter(2, List.of("http://a:1")));
        book.remove(2);
        book.setVersion("3.5.0");

        assertThat(book.state().downgrade()).isEqualTo(DowngradeTarget.ofVersion("3.5.0"));
        assertThat(rows).contains("downgrade 3.5.0");
    }

    @Test
    void a_returned_state_is_immutable() {
        ClusterState before = book.state();
        book.setVersion("3.6.0");

        assertThat(before.version()).isEmpty();
        assertThat(book.state().version()).isEqualTo("3.6.0");
    }
}
