package dev.pharos.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CpuRegressionReportTest {
    private static Results puts(double... micros) {
        Results results = new Results();
        for (double value : micros) {
            results.add(Row.PUT_MANY_CPU, value);
        }
        return results;
    }

    @Test
    void a_regression_is_found_although_the_rounds_differ_more_than_the_builds() {
        assertThat(new CpuRegressionReport(puts(20, 40, 30), puts(24, 48, 36)).problems())
                .contains("Regression", "1.20 times");
    }

    @Test
    void one_disturbed_round_is_not_a_regression() {
        assertThat(new CpuRegressionReport(puts(20, 40, 20), puts(22, 40, 38)).problems())
                .isEmpty();
    }

    @Test
    void a_failed_load_fails_the_comparison() {
        Results baseline = puts(20);
        baseline.failed("get", "no connection");

        assertThat(new CpuRegressionReport(baseline, puts(40)).problems())
                .contains("baseline failed", "no connection")
                .doesNotContain("Regression");
    }

    @Test
    void missing_measurements_do_not_pass() {
        assertThat(new CpuRegressionReport(puts(20, 20), puts(20)).problems()).contains("Not compared");
        assertThat(new CpuRegressionReport(puts(20), puts(0)).problems()).contains("Not compared");
        assertThat(new CpuRegressionReport(puts(), puts()).problems()).contains("Nothing was compared");
    }
}
