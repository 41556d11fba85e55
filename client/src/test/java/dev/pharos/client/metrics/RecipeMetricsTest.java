package dev.pharos.client.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RecipeMetricsTest {
    @Test
    void the_number_of_series_is_bounded_whatever_the_names_are() {
        SimpleMeterRegistry micrometer = new SimpleMeterRegistry();
        MetricRegistry dropwizard = new MetricRegistry();
        for (ClientMetrics metrics :
                List.of(new MicrometerClientMetrics(micrometer), new DropwizardClientMetrics(dropwizard))) {
            for (int i = 1; i <= 300; i++) {
                metrics.record(RecipeMeter.LOCK_WAIT, "apps/s3/locks/order-" + i, 1);
                metrics.record(RecipeMeter.LOCK_WAIT, "x".repeat(i), 1);
                metrics.record(RecipeMeter.QUEUE_DEPTH, "mail", i);
            }
        }
        assertThat(micrometer
                        .get("pharos.lock.wait")
                        .tag("name", "apps/s3/locks/order-*")
                        .timer()
                        .count())
                .isEqualTo(300);
        assertThat(micrometer.get("pharos.lock.wait").timers()).hasSize(101);
        assertThat(micrometer.get("pharos.queue.depth").gauge().value()).isEqualTo(300);
        assertThat(dropwizard.getTimers()).hasSize(101);
        assertThat(dropwizard.getGauges().get("pharos.queue.depth.mail").getValue())
                .isEqualTo(300L);
    }
}
