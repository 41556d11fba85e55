package dev.pharos.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pharos.raft.simulation.Simulation.Result;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class SimulationTest {
    private static final int SEEDS = 300;
    private static final int STEPS = 3000;

    /**
     * Seeds that have found bugs. A change of the simulation changes what they do, so each of these bugs also has its
     * own test.
     */
    private static final long[] KEPT_SEEDS = {28, 538, 1073, 1265, 1494, 4623};

    /** If the property pharos.simulation.seed is set, prints the run of that seed instead. */
    @Test
    @Tag("long")
    void groups_stay_correct_under_faults_and_recover_from_them() throws Exception {
        Optional<Long> single = SimulationSettings.seed();
        int steps = SimulationSettings.steps(STEPS);
        if (single.isPresent()) {
            Result result = Simulation.runVerbosely(single.get(), steps);
            System.out.println(result.trace());
            String verdict = result.failure().orElse("seed " + single.get() + " holds");
            System.out.println(verdict);
            assertThat(result.failure()).isEmpty();
            return;
        }
        Campaign.Outcome outcome = new Campaign(1, SEEDS, steps).run();
        System.out.println(Summary.of(outcome, steps));
        assertThat(outcome.failures()).as(Summary.advice(outcome, steps)).isEmpty();
        assertThat(outcome.statistics().get("histories undecided")).isZero();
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
        assumeTrue(SimulationSettings.seed().isEmpty(), "one seed is replayed");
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
