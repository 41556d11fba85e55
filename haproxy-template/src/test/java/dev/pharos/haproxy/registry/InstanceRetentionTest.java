package dev.pharos.haproxy.registry;

import static dev.pharos.haproxy.TestSnapshots.instance;
import static dev.pharos.haproxy.TestSnapshots.members;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.haproxy.TestSnapshots;
import dev.pharos.wire.internal.FairBudget;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class InstanceRetentionTest {
    private final InstanceRetention retention = new InstanceRetention(
            new RetentionOptions(1, RetentionOptions.BelowMinimum.KEEP, RetentionOptions.DEFAULT_TIMEOUT),
            FairBudget.unlimited());
    private final ServiceSnapshot both = members(instance("s", "a", 1), instance("s", "b", 2));

    @Test
    void the_last_instances_of_a_service_are_kept_when_they_vanish_or_fail() {
        retention.retain(both, 0);
        assertThat(retention.retain(both.without("a"), 1).instances()).hasSize(1);
        ServiceSnapshot kept = retention.retain(ServiceSnapshot.EMPTY, 2);
        assertThat(kept.instances()).extracting("id").containsExactly("b");
        assertThat(kept.preserved()).containsExactly("b");
        ServiceSnapshot failing = members(instance("s", "b", 2).withStatus(InstanceStatus.FAILING));
        assertThat(retention.retain(failing, 3).available()).extracting("id").containsExactly("b");
    }

    @Test
    void a_service_that_comes_back_under_other_names_replaces_what_was_kept() {
        retention.retain(both, 0);
        retention.retain(ServiceSnapshot.EMPTY, 1);
        assertThat(retention.retain(members(instance("s", "c", 3)), 2).instances())
                .extracting("id")
                .containsExactly("c");
        assertThat(retention.retain(ServiceSnapshot.EMPTY, 3).instances())
                .extracting("id")
                .containsExactly("c");
    }

    @Test
    void an_instance_that_announced_its_shutdown_is_not_retained() {
        retention.retain(both, 0);
        retention.retain(
                members(
                        instance("s", "a", 1).withStatus(InstanceStatus.DRAINING),
                        instance("s", "b", 2).withStatus(InstanceStatus.MAINTENANCE)),
                1);
        assertThat(retention.retain(ServiceSnapshot.EMPTY, 2).isEmpty()).isTrue();
        assertThat(retention.isBlank()).isTrue();
    }

    @Test
    void the_revision_includes_an_override_that_only_affects_a_retained_instance() {
        retention.retain(both, 0);

        ServiceSnapshot kept = retainWithOverrideOfA(50);

        assertThat(kept.preserved()).containsExactly("b");
        assertThat(kept.revision()).isEqualTo(50);
        assertThat(retainWithOverrideOfA(60).revision()).isEqualTo(50);
        assertThat(retainWithOverrideOfA(7).revision()).as("after a restore").isEqualTo(7);
    }

    private ServiceSnapshot retainWithOverrideOfA(long revision) {
        var catalog =
                new ServiceCatalog.State(revision, Map.of(), lost -> lost.id().equals("a"));
        return retention.retain(retention.forgetTakenOut(ServiceSnapshot.EMPTY, catalog), 1);
    }

    @Test
    void settings_can_raise_or_disable_retention() {
        retention.retain(both.with(TestSnapshots.settings("minimum", "2")), 0);
        assertThat(retention
                        .retain(both.without("a").with(TestSnapshots.settings("minimum", "2")), 1)
                        .instances())
                .hasSize(2);
        assertThat(retention
                        .retain(ServiceSnapshot.EMPTY.with(TestSnapshots.settings("empty", "drop")), 2)
                        .instances())
                .isEmpty();
    }

    @Test
    void a_vanished_service_keeps_its_settings_for_a_limited_time() {
        retention.retain(both.with(TestSnapshots.settings("mode", "tcp")), 0);
        assertThat(retention.retain(ServiceSnapshot.EMPTY, 1).settings().get("mode"))
                .contains("tcp");
        assertThat(retention
                        .retain(ServiceSnapshot.EMPTY, Duration.ofDays(2).toNanos())
                        .isEmpty())
                .isTrue();
    }
}
