package dev.pharos.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.discovery.TestInstances;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.wire.internal.FairBudget;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class SelfPreservationTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final SelfPreservationOptions OPTIONS =
            new SelfPreservationOptions(0.5, 1, Duration.ofSeconds(30), Duration.ofMinutes(10));

    private final SelfPreservation preservation = new SelfPreservation(OPTIONS, FairBudget.unlimited());

    /** Ten instances that were registered long ago. */
    @BeforeEach
    void registerInstances() {
        IntStream.range(0, 10).forEach(number -> put("i" + number, 0));
        preservation.evaluate(0);
    }

    private void put(String id, long second) {
        preservation.put(TestInstances.of(id), second * SECOND);
    }

    /** Loses instances one after the other, as if their leases expired. */
    private void remove(int first, int end, long second) {
        IntStream.range(first, end).forEach(number -> {
            preservation.remove("i" + number, second * SECOND);
            preservation.evaluate(second * SECOND);
        });
    }

    private List<String> ids() {
        return preservation.snapshot().instances().stream()
                .map(ServiceInstance::id)
                .toList();
    }

    @Test
    void a_few_lost_instances_are_removed_at_once() {
        remove(0, 5, 1);
        assertThat(ids()).containsExactly("i5", "i6", "i7", "i8", "i9");
        assertThat(preservation.snapshot().preserved()).isEmpty();
    }

    @Test
    void after_a_mass_loss_all_instances_are_kept() {
        remove(0, 6, 1);
        assertThat(ids()).hasSize(10);
        assertThat(preservation.snapshot().preserved()).containsExactlyInAnyOrder("i0", "i1", "i2", "i3", "i4", "i5");
        remove(6, 10, 2);
        assertThat(ids()).hasSize(10);
    }

    @Test
    void unavailable_instances_are_removed_however_many_there_are() {
        IntStream.range(0, 10)
                .forEach(number ->
                        preservation.put(TestInstances.of("i" + number).withStatus(InstanceStatus.DRAINING), SECOND));
        remove(0, 10, 2);
        assertThat(ids()).isEmpty();
    }

    @Test
    void when_most_instances_return_the_others_are_removed_after_the_window() {
        remove(0, 8, 1);
        IntStream.range(0, 7).forEach(number -> put("i" + number, 10));
        preservation.evaluate(10 * SECOND);
        assertThat(ids()).hasSize(10);
        assertThat(preservation.snapshot().preserved()).containsExactly("i7");
        preservation.evaluate(32 * SECOND);
        assertThat(ids()).hasSize(9).doesNotContain("i7");
    }

    @Test
    void instances_that_were_lost_earlier_stay_removed_after_a_mass_loss() {
        SelfPreservation large = new SelfPreservation(OPTIONS, FairBudget.unlimited());
        IntStream.range(0, 500).forEach(number -> large.put(TestInstances.of("i" + number), 0));
        large.evaluate(0);
        IntStream.range(0, 50).forEach(number -> large.remove("i" + number, SECOND));
        large.evaluate(SECOND);
        assertThat(large.snapshot().size()).isEqualTo(450);
        IntStream.range(50, 300).forEach(number -> large.remove("i" + number, 9 * SECOND));
        large.evaluate(9 * SECOND);
        assertThat(large.snapshot().size()).isEqualTo(450);
        assertThat(large.snapshot().preserved()).hasSize(250).doesNotContain("i0", "i49");
    }

    @Test
    void leases_that_expire_one_after_the_other_are_one_mass_loss() {
        for (int number = 0; number < 8; number++) {
            remove(number, number + 1, 1 + number);
        }
        assertThat(preservation.snapshot().preserved()).hasSize(8);
    }

    @Test
    void long_leases_may_expire_far_apart_in_one_mass_loss() {
        remove(0, 1, 1);
        preservation.setLeaseTtl(Duration.ofSeconds(60));
        for (int number = 1; number < 8; number++) {
            remove(number, number + 1, 1 + 3 * number);
        }
        assertThat(preservation.snapshot().preserved()).hasSize(8);
    }

    @Test
    void very_long_leases_extend_the_window() {
        preservation.setLeaseTtl(Duration.ofMinutes(3));
        for (int number = 0; number < 6; number++) {
            remove(number, number + 1, 1 + 9 * number);
        }
        assertThat(preservation.snapshot().preserved()).hasSize(6);
    }

    @Test
    void an_instance_that_refuses_connections_is_removed_unless_it_returned() {
        remove(0, 8, 1);
        preservation.onConnectionRefused(TestInstances.of("i0"));
        put("i1", 2);
        preservation.onConnectionRefused(TestInstances.of("i1"));
        preservation.evaluate(2 * SECOND);
        assertThat(ids()).hasSize(9).doesNotContain("i0");
    }

    @Test
    void self_preservation_ends_after_the_hold_time() {
        remove(0, 10, 1);
        preservation.evaluate(600 * SECOND);
        assertThat(ids()).hasSize(10);
        preservation.evaluate(602 * SECOND);
        assertThat(ids()).isEmpty();
        assertThat(preservation.hasLosses()).isFalse();
    }

    @Test
    void losses_of_an_earlier_run_are_preserved_unless_the_instance_returned() {
        IntStream.range(9, 22).forEach(number -> preservation.restoreLoss(TestInstances.of("i" + number), SECOND));
        preservation.evaluate(100 * SECOND);
        assertThat(preservation.snapshot().preserved()).hasSize(12).doesNotContain("i9");
        preservation.evaluate(602 * SECOND);
        assertThat(ids()).hasSize(10);
    }

    @Test
    void a_replaced_instance_does_not_count_as_lost() {
        IntStream.range(10, 20).forEach(number -> put("i" + number, 1));
        preservation.evaluate(SECOND);
        remove(0, 10, 11);
        assertThat(ids()).hasSize(10).doesNotContain("i0");
    }

    @Test
    void the_only_instance_is_removed_when_it_is_lost() {
        SelfPreservation single = new SelfPreservation(OPTIONS, FairBudget.unlimited());
        single.put(TestInstances.of("i0"), 0);
        single.evaluate(0);
        single.remove("i0", SECOND);
        single.evaluate(SECOND);
        assertThat(single.snapshot().instances()).isEmpty();
    }

    @Test
    void a_service_setting_disables_self_preservation() {
        preservation.applySettings(new ServiceSettings(Map.of("self-preservation", "off")));
        remove(0, 10, 1);
        assertThat(ids()).isEmpty();
    }

    @Test
    void a_malformed_setting_is_ignored() {
        preservation.applySettings(new ServiceSettings(Map.of("self-preservation", "sometimes")));
        remove(0, 10, 1);
        assertThat(ids()).hasSize(10);
    }
}
