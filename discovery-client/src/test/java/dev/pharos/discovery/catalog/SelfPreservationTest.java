package dev.pharos.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.discovery.TestInstances;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.Presence;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.Reachability;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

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
            preservation.remove("i" + number, false, second * SECOND);
            preservation.evaluate(second * SECOND);
        });
    }

    private void probed(String id, Reachability result, long second) {
        preservation.onProbed(TestInstances.of(id), result, second * SECOND);
        preservation.evaluate(second * SECOND);
    }

    private void mark(Presence presence, int count, long second) {
        IntStream.range(0, count)
                .forEach(number -> preservation.put(presence.applyTo(TestInstances.of("i" + number)), second * SECOND));
        preservation.evaluate(second * SECOND);
    }

    private void loseTheLastInstance(long second) {
        IntStream.range(1, 10).forEach(number -> preservation.discard("i" + number));
        preservation.remove("i0", true, second * SECOND);
        preservation.evaluate(second * SECOND);
    }

    private List<String> available() {
        return preservation.snapshot().available().stream()
                .map(ServiceInstance::id)
                .toList();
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
        IntStream.range(0, 50).forEach(number -> large.remove("i" + number, false, SECOND));
        large.evaluate(SECOND);
        assertThat(large.snapshot().size()).isEqualTo(450);
        IntStream.range(50, 300).forEach(number -> large.remove("i" + number, false, 9 * SECOND));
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
        probed("i0", Reachability.REFUSES, 1);
        put("i1", 2);
        probed("i1", Reachability.REFUSES, 2);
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
        IntStream.range(9, 22)
                .forEach(number ->
                        preservation.restoreLosses(TestInstances.snapshot(TestInstances.of("i" + number)), SECOND));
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
    void the_only_instance_is_removed_when_it_is_deleted_on_purpose() {
        SelfPreservation single = new SelfPreservation(OPTIONS, FairBudget.unlimited());
        single.put(TestInstances.of("i0"), 0);
        single.evaluate(0);
        single.remove("i0", false, SECOND);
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

    @ParameterizedTest
    @CsvSource({"1, 9", "5, 5", "9, 5", "10, 10"})
    void at_most_half_of_the_instances_are_avoided_on_suspicion(int suspects, int remaining) {
        mark(Presence.SUSPECT, suspects, 1);
        assertThat(available()).hasSize(remaining).contains("i9");

        IntStream.range(0, 10).forEach(number -> put("i" + number, 2));
        preservation.evaluate(2 * SECOND);

        assertThat(available()).hasSize(10);
    }

    @Test
    void a_suspect_still_gets_the_calls_that_no_other_instance_can_take() {
        mark(Presence.SUSPECT, 1, 1);

        assertThat(preservation
                        .snapshot()
                        .forFilter(one -> one.id().equals("i0"))
                        .available())
                .hasSize(10);
    }

    @Test
    void a_refusal_confirms_a_suspicion_whatever_listens_there_later() {
        mark(Presence.SUSPECT, 9, 1);
        IntStream.range(0, 9).forEach(number -> probed("i" + number, Reachability.REFUSES, 1));
        IntStream.range(0, 9).forEach(number -> probed("i" + number, Reachability.ACCEPTS, 2));
        assertThat(available()).containsExactly("i9");

        remove(0, 9, 100);

        assertThat(ids()).containsExactly("i9");
    }

    @Test
    void suspects_that_are_only_cut_off_are_preserved_when_their_leases_expire() {
        mark(Presence.SUSPECT, 9, 1);

        remove(0, 9, 10);

        assertThat(available()).hasSize(10);
    }

    @Test
    void crashed_instances_are_never_preserved() {
        mark(Presence.CRASHED, 9, 1);
        assertThat(available()).containsExactly("i9");

        remove(0, 9, 10);

        assertThat(ids()).containsExactly("i9");
    }

    @Test
    void only_a_recent_refusal_keeps_an_instance_from_being_preserved() {
        probed("i0", Reachability.REFUSES, 1);
        probed("i1", Reachability.REFUSES, 95);

        remove(0, 10, 100);

        assertThat(available()).hasSize(9).doesNotContain("i1");
    }

    @Test
    void the_last_instance_is_kept_for_the_hold_time_from_its_loss() {
        loseTheLastInstance(100_000);
        probed("i0", Reachability.ACCEPTS, 100_000);
        probed("i0", Reachability.SILENT, 100_600);
        assertThat(available()).containsExactly("i0");

        preservation.evaluate(100_601 * SECOND);

        assertThat(ids()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"REFUSES", "SILENT"})
    void the_last_instance_is_removed_unless_it_accepts_a_connection(Reachability result) {
        loseTheLastInstance(1);

        probed("i0", result, 1);
        probed("i0", Reachability.ACCEPTS, 2);

        assertThat(ids()).isEmpty();
    }

    @Test
    void the_last_instance_is_removed_when_another_one_registers() {
        loseTheLastInstance(1);

        put("new", 2);
        preservation.evaluate(2 * SECOND);

        assertThat(ids()).containsExactly("new");
    }

    @Test
    void settings_that_are_lost_with_the_instances_are_kept_as_long_as_those() {
        ServiceSettings settings = new ServiceSettings(Map.of("port", "8080"));
        preservation.applySettings(settings);
        remove(0, 10, 1);
        preservation.applySettings(ServiceSettings.EMPTY);
        preservation.evaluate(SECOND);
        assertThat(preservation.snapshot().settings()).isEqualTo(settings);

        preservation.evaluate(602 * SECOND);

        assertThat(preservation.snapshot().isEmpty()).isTrue();
    }
}
