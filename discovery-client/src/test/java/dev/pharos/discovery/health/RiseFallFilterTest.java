package dev.pharos.discovery.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.discovery.health.HealthMonitor.RiseFallFilter;
import dev.pharos.discovery.health.probe.Health;
import dev.pharos.discovery.health.probe.ProbeResult;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class RiseFallFilterTest {
    private final RiseFallFilter filter = new RiseFallFilter(2, 3);

    /** Returns the effective health after each result. Each letter is the first one of a {@link Health}. */
    private String effective(String results) {
        return results.chars()
                .mapToObj(letter -> filter.update(new ProbeResult(healthOf((char) letter), "")))
                .map(result -> letterOf(result.health()))
                .collect(Collectors.joining());
    }

    private static Health healthOf(char letter) {
        return switch (letter) {
            case 'P' -> Health.PASSING;
            case 'D' -> Health.DEGRADED;
            default -> Health.FAILING;
        };
    }

    private static String letterOf(Health health) {
        return health.name().substring(0, 1);
    }

    @Test
    void the_first_result_counts_at_once() {
        for (Health health : Health.values()) {
            ProbeResult first = new ProbeResult(health, "because");
            assertThat(new RiseFallFilter(2, 3).update(first)).isEqualTo(first);
        }
    }

    @Test
    void three_bad_results_in_a_row_are_a_fall_and_two_good_ones_a_rise() {
        assertThat(effective("PFFPFFFPFPPFF")).isEqualTo("PPPPPPFFFFPPP");
    }

    @Test
    void it_falls_to_the_best_of_the_last_results() {
        assertThat(effective("PFDFFF")).isEqualTo("PPPDDF");
    }

    @Test
    void it_rises_to_the_worst_of_the_last_results() {
        assertThat(effective("FDPPDPD")).isEqualTo("FFDPPPP");
    }

    @Test
    void occasional_good_results_prevent_a_fall() {
        assertThat(effective("DFPFFPF")).isEqualTo("DDDDDDD");
    }

    @Test
    void with_thresholds_of_one_every_result_counts() {
        RiseFallFilter immediate = new RiseFallFilter(1, 1);
        List<ProbeResult> results = List.of(ProbeResult.passing(), ProbeResult.failing("a"), ProbeResult.degraded("b"));
        assertThat(results.stream().map(immediate::update)).isEqualTo(results);
    }

    @Test
    void the_reason_is_that_of_the_latest_result_that_is_as_bad() {
        filter.update(ProbeResult.failing("first"));
        assertThat(filter.update(ProbeResult.failing("second")).reason()).isEqualTo("second");
        assertThat(filter.update(ProbeResult.passing("well")).reason()).isEqualTo("second");
        assertThat(filter.update(ProbeResult.degraded("slow"))).isEqualTo(ProbeResult.degraded("slow"));
        assertThat(filter.update(ProbeResult.passing("well")).reason()).isEqualTo("slow");
        assertThat(filter.update(ProbeResult.passing("well"))).isEqualTo(ProbeResult.passing("well"));
    }
}
