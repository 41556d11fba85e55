package dev.pharos.server.observation.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.pharos.server.observation.metrics.GrpcMetrics.RequestLatencies;
import org.junit.jupiter.api.Test;

class RequestLatenciesTest {
    private final RequestLatencies latencies = new RequestLatencies();

    @Test
    void percentiles_are_at_most_an_eighth_off_and_each_period_starts_anew() {
        for (long nanos = 100; nanos < 500_000_000; nanos += nanos / 7) {
            for (long rank = 1; rank <= 100; rank++) {
                latencies.record(nanos * rank);
            }
            RequestLatencies.Period period = latencies.endPeriod();
            assertThat(period.requests()).isEqualTo(100);
            assertThat(period.medianNanos()).isCloseTo(50 * nanos, withinPercentage(12.6));
            assertThat(period.p99Nanos()).isCloseTo(99 * nanos, withinPercentage(12.6));
        }
        assertThat(latencies.endPeriod()).isEqualTo(new RequestLatencies.Period(0, 0, 0));
    }

    @Test
    void extreme_durations_are_counted() {
        latencies.record(0);
        latencies.record(Long.MAX_VALUE);
        assertThat(latencies.endPeriod().requests()).isEqualTo(2);
    }
}
