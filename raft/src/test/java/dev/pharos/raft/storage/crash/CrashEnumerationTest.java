package dev.pharos.raft.storage.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.storage.crash.Outcomes.Effort;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates a crash after every change of a disk, and for each one all combinations of lost data. The recovery must
 * always succeed and return everything that was promised, and nothing else.
 */
@Tag("long")
class CrashEnumerationTest {
    private long crashes;

    @Test
    void every_crash_in_a_full_life_preserves_synced_records_and_adds_none() {
        crashEverywhere(Workload::fullLife);
        assertThat(crashes).isGreaterThan(2000);
    }

    @Test
    void every_crash_between_records_of_every_alignment_preserves_synced_records() {
        crashEverywhere(Workload::everyAlignment);
        assertThat(crashes).isGreaterThan(2000);
    }

    @Test
    void every_crash_around_a_snapshot_that_the_log_disagrees_with_preserves_synced_records() {
        crashEverywhere(Workload::conflictingSnapshot);
    }

    @Test
    void every_crash_while_only_the_commit_index_moves_preserves_synced_records() {
        crashEverywhere(Workload::commitIndexOnly);
    }

    @Test
    void every_crash_around_a_release_that_ends_at_the_marker_preserves_synced_records() {
        crashEverywhere(Workload::releaseUpToTheMarker);
    }

    @Test
    void every_crash_around_installed_and_own_snapshots_preserves_synced_records() {
        crashEverywhere(Workload::snapshotsOutOfOrder);
    }

    private void crashEverywhere(Workload.Script script) {
        Workload whole = new Workload(script);
        assertThat(whole.run()).isTrue();
        for (long cut = 0; cut <= whole.log.writes(); cut++) {
            Workload workload = new Workload(script);
            workload.log.cutPowerAfterWrites(cut);
            workload.run();
            crashes += CrashCheck.crashInEveryWay(workload, Effort.ALL, cut);
        }
        for (long cut = 0; cut < whole.snapshots.writes(); cut++) {
            Workload workload = new Workload(script);
            workload.snapshots.cutPowerAfterWrites(cut);
            workload.run();
            crashes += CrashCheck.crashInEveryWay(workload, Effort.ALL, cut);
        }
    }
}
