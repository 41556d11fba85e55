package dev.pharos.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.simulation.Simulation.Result;
import dev.pharos.testkit.selection.Campaigns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class SimulationTest {
    private static final int SEEDS = Campaigns.length(300, 5_000);
    private static final int STEPS = 3000;

    /**
     * Seeds that have found bugs. A change of the simulation changes what they do, so each of these bugs also has its
     * own test.
     */
    private static final long[] KEPT_SEEDS = {28, 538, 1073, 1265, 1494, 4623, 8_179_856, 20_470_760};

    /** With {@code -Dpharos.seed}, the short form prints the run of that seed, and the long form starts there. */
    @Test
    @Tag("campaign")
    void groups_stay_correct_under_faults_and_recover_from_them() throws Exception {
        long firstSeed = Campaigns.seed(1);
        if (System.getProperty("pharos.seed") != null && !Campaigns.isRunning()) {
            Result result = Simulation.runVerbosely(firstSeed, STEPS);
            System.out.println(result.trace());
            assertThat(result.failure()).isEmpty();
            return;
        }
        Campaign.Outcome outcome = new Campaign(firstSeed, SEEDS, STEPS).run();
        System.out.println(Summary.of(outcome, STEPS));
        assertThat(outcome.failures()).as(Summary.advice(outcome)).isEmpty();
        // For a few histories with reads of the whole map, the linearizability checker reaches its limit.
        assertThat(outcome.statistics().get("histories undecided"))
                .isLessThanOrEqualTo(Campaigns.isRunning() ? SEEDS / 100 : 0);
    }

    @Test
    void seeds_that_found_a_bug_once_find_none_now() {
        for (long seed : KEPT_SEEDS) {
            assertThat(Simulation.run(seed, STEPS).failure()).as("seed " + seed).isEmpty();
        }
    }

    /** Checks that enough happens in the simulation, because otherwise all other checks would pass as well. */
    @Test
    void a_run_is_full_of_events() {
        Statistics all = new Statistics();
        for (long seed = 1; seed <= 50; seed++) {
            all.add(Simulation.run(seed, STEPS).statistics());
        }
        assertThat(all.get("elections won")).isGreaterThan(80);
        assertThat(all.get("operations answered")).isGreaterThan(1000);
        assertThat(all.get("membership changes made")).isGreaterThan(10);
        assertThat(all.get("snapshots restored")).isGreaterThan(20);
        assertThat(all.get("fault.member falsely reported as gone")).isGreaterThan(100);
        assertThat(all.get("disk.crash")).isGreaterThan(100);
        assertThat(all.get("fault.message lost")).isGreaterThan(500);
        assertThat(all.get("histories checked")).isEqualTo(50);
    }
}
