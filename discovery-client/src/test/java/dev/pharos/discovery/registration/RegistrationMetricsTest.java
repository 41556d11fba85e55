package dev.pharos.discovery.registration;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import dev.pharos.discovery.metrics.DiscoveryMeter;
import dev.pharos.discovery.metrics.DropwizardDiscoveryMetrics;
import dev.pharos.discovery.registration.Registration.RegistrationMetrics;
import org.junit.jupiter.api.Test;

final class RegistrationMetricsTest {
    private final MetricRegistry registry = new MetricRegistry();
    private final RegistrationMetrics metrics =
            RegistrationMetrics.start(new DropwizardDiscoveryMetrics(registry), "orders");

    private long count(DiscoveryMeter meter) {
        return registry.counter(meter.metricName() + ".orders").getCount();
    }

    @Test
    void a_registration_is_counted_in_its_state() {
        assertThat(count(DiscoveryMeter.PENDING)).isEqualTo(1);
        metrics.stateChanged(RegistrationState.PENDING, RegistrationState.REGISTERED);
        assertThat(count(DiscoveryMeter.PENDING)).isZero();
        assertThat(count(DiscoveryMeter.REGISTERED)).isEqualTo(1);
        metrics.stateChanged(RegistrationState.REGISTERED, RegistrationState.CLOSED);
        assertThat(count(DiscoveryMeter.REGISTERED)).isZero();
    }

    @Test
    void only_a_restored_registration_counts_as_a_reregistration() {
        metrics.stateChanged(RegistrationState.PENDING, RegistrationState.UNCERTAIN);
        metrics.stateChanged(RegistrationState.UNCERTAIN, RegistrationState.REGISTERED);
        assertThat(count(DiscoveryMeter.REREGISTRATIONS)).isZero();
        metrics.stateChanged(RegistrationState.REGISTERED, RegistrationState.LOST);
        assertThat(count(DiscoveryMeter.LOST)).isEqualTo(1);
        metrics.stateChanged(RegistrationState.LOST, RegistrationState.REGISTERED);
        assertThat(count(DiscoveryMeter.REREGISTRATIONS)).isEqualTo(1);
        metrics.stateChanged(RegistrationState.REGISTERED, RegistrationState.LOST);
        metrics.stateChanged(RegistrationState.LOST, RegistrationState.CLOSED);
        assertThat(count(DiscoveryMeter.REREGISTRATIONS)).isEqualTo(1);
    }
}
