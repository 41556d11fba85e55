package dev.pharos.discovery.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.pharos.discovery.TestInstances;
import dev.pharos.discovery.loadbalancer.BalancedCall.Result;
import dev.pharos.discovery.model.InstanceFilters;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.Presence;
import dev.pharos.formats.registry.ServiceInstance;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ServiceLoadBalancerTest {
    private static final int CALLS = 20_000;
    private static final ServiceInstance A = TestInstances.inZone("near", "a");
    private static final ServiceInstance B = TestInstances.inZone("near", "b");
    private static final ServiceInstance C = TestInstances.inZone("far", "c");
    private static final ServiceInstance D = TestInstances.inZone("far", "d");

    private ServiceSnapshot snapshot = TestInstances.snapshot(A, B, C, D);

    private ServiceLoadBalancer balancer(LoadBalancerOptions options) {
        return new ServiceLoadBalancer(
                () -> snapshot,
                options,
                meter -> {},
                new BalancerEnvironment(
                        new AtomicLong()::incrementAndGet, Instant::now, new SplittableRandom(1)::nextDouble));
    }

    /** Returns the share of the calls that each instance gets. */
    private static Map<String, Double> shares(ServiceLoadBalancer balancer, LoadBalancingStrategy strategy) {
        Map<String, Double> shares = new HashMap<>();
        for (int i = 0; i < CALLS; i++) {
            try (PickedInstance pick = balancer.pick(strategy).orElseThrow()) {
                shares.merge(pick.instance().id(), 1.0 / CALLS, Double::sum);
            }
        }
        return shares;
    }

    /** Makes calls, of which those to the given instances fail, and returns the number of failures. */
    private static int fail(ServiceLoadBalancer balancer, Result result, Predicate<String> isSick) {
        int failures = 0;
        for (int i = 0; i < 1000; i++) {
            BalancedCall call = BalancedCall.of("test", false);
            String id = call.choose(balancer, LoadBalancingStrategy.minLoaded(), any -> true)
                    .orElseThrow()
                    .start()
                    .id();
            call.finish(isSick.test(id) ? result : Result.SUCCESS);
            failures += isSick.test(id) ? 1 : 0;
        }
        return failures;
    }

    @Test
    void calls_are_shared_by_weight() {
        snapshot = TestInstances.snapshot(A.withWeight(300), B, C.withWeight(0));
        for (LoadBalancingStrategy strategy :
                new LoadBalancingStrategy[] {LoadBalancingStrategy.weightedRandom(), LoadBalancingStrategy.minLoaded()
                }) {
            Map<String, Double> shares = shares(balancer(LoadBalancerOptions.defaults()), strategy);
            assertThat(shares).containsOnlyKeys("a", "b");
            assertThat(shares.get("a")).isCloseTo(0.75, within(0.02));
        }
    }

    @Test
    void the_less_loaded_instance_is_picked() {
        snapshot = TestInstances.snapshot(A, B);
        ServiceLoadBalancer balancer = balancer(LoadBalancerOptions.defaults());
        Map<String, Long> activeCalls = IntStream.range(0, 1000)
                .mapToObj(call -> balancer.pick().orElseThrow().instance().id())
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
        assertThat(activeCalls.get("a")).isBetween(480L, 520L);
    }

    @Test
    void a_worse_status_never_means_more_calls() {
        for (InstanceStatus status : InstanceStatus.values()) {
            assertThat(InstanceStatus.values())
                    .allMatch(other -> status.orWorse(other).weightFactor() <= status.weightFactor());
        }
    }

    @Test
    void unavailable_instances_get_no_calls() {
        snapshot =
                TestInstances.snapshot(A.withStatus(InstanceStatus.DRAINING), B.withStatus(InstanceStatus.FAILING), C);
        assertThat(shares(balancer(LoadBalancerOptions.defaults()), LoadBalancingStrategy.roundRobin()))
                .containsOnlyKeys("c");
        snapshot = ServiceSnapshot.EMPTY;
        assertThat(balancer(LoadBalancerOptions.defaults()).pick()).isEmpty();
    }

    @Test
    void only_instances_that_match_the_filter_get_calls() {
        ServiceLoadBalancer balancer = balancer(LoadBalancerOptions.defaults().withFilter(InstanceFilters.zone("far")));
        assertThat(shares(balancer, LoadBalancingStrategy.weightedRandom())).containsOnlyKeys("c", "d");
    }

    @Test
    void a_few_failures_eject_an_instance() {
        ServiceLoadBalancer balancer = balancer(LoadBalancerOptions.defaults());
        assertThat(fail(balancer, Result.BROKEN, "a"::equals)).isBetween(2, 5);
        assertThat(shares(balancer, LoadBalancingStrategy.weightedRandom())).containsOnlyKeys("b", "c", "d");
    }

    @Test
    void only_a_share_of_the_instances_is_ejected_at_the_same_time() {
        ServiceLoadBalancer balancer = balancer(LoadBalancerOptions.defaults());
        fail(balancer, Result.ERROR, Set.of("a", "b", "c")::contains);
        assertThat(shares(balancer, LoadBalancingStrategy.weightedRandom()))
                .hasSize(2)
                .containsKey("d");

        snapshot = snapshot.without("d");

        assertThat(shares(balancer, LoadBalancingStrategy.weightedRandom())).hasSize(2);
    }

    @Test
    void an_instance_that_registers_again_is_no_longer_ejected() {
        ServiceLoadBalancer balancer = balancer(LoadBalancerOptions.defaults());
        fail(balancer, Result.NOT_SENT, "a"::equals);

        snapshot = snapshot.with(new ServiceInstance(
                "orders", "a", A.host(), A.ports(), A.attributes(), 100, InstanceStatus.UP, Instant.ofEpochSecond(1)));

        assertThat(shares(balancer, LoadBalancingStrategy.minLoaded())).containsKey("a");
    }

    @Test
    void preserved_instances_get_no_calls_that_registered_ones_can_take() {
        snapshot = TestInstances.snapshot(B, C, D).withPreserved(A);
        ServiceLoadBalancer balancer = balancer(LoadBalancerOptions.defaults());
        assertThat(shares(balancer, LoadBalancingStrategy.weightedRandom())).containsOnlyKeys("b", "c", "d");
        snapshot = ServiceSnapshot.EMPTY.withPreserved(A).withPreserved(B);
        assertThat(shares(balancer, LoadBalancingStrategy.weightedRandom())).containsOnlyKeys("a", "b");
    }

    @Test
    void a_few_registered_instances_do_not_get_all_calls_of_the_preserved_ones() {
        snapshot = TestInstances.snapshot(A);
        IntStream.range(1, 20).forEach(number -> snapshot = snapshot.withPreserved(TestInstances.of("lost" + number)));
        ServiceLoadBalancer balancer = balancer(LoadBalancerOptions.defaults());
        Map<String, Double> shares = shares(balancer, LoadBalancingStrategy.weightedRandom());
        assertThat(shares).hasSize(20);
        assertThat(shares.get("a")).isCloseTo(1.4 / 20, within(0.02));
        assertThat(fail(balancer, Result.TIMED_OUT, id -> id.startsWith("lost")))
                .isEqualTo(19);
        assertThat(shares(balancer, LoadBalancingStrategy.weightedRandom())).containsOnlyKeys("a");
    }

    @Test
    void a_preserved_instance_is_ejected_after_one_unanswered_call() {
        snapshot = ServiceSnapshot.EMPTY.withPreserved(A).withPreserved(B).withPreserved(C);
        ServiceLoadBalancer balancer = balancer(LoadBalancerOptions.defaults());
        assertThat(fail(balancer, Result.TIMED_OUT, Set.of("a", "b")::contains)).isEqualTo(2);
        assertThat(shares(balancer, LoadBalancingStrategy.weightedRandom())).containsOnlyKeys("c");
    }

    @Test
    void a_single_instance_gets_calls_although_it_fails() {
        snapshot = ServiceSnapshot.EMPTY.withPreserved(A);
        ServiceLoadBalancer balancer = balancer(LoadBalancerOptions.defaults());
        fail(balancer, Result.BROKEN, "a"::equals);
        assertThat(balancer.pick()).isPresent();
    }

    @Test
    void the_preferred_zone_gets_the_calls_that_it_can_take() {
        ServiceLoadBalancer balancer = balancer(LoadBalancerOptions.defaults().withPreferredZone("near"));
        assertThat(shares(balancer, LoadBalancingStrategy.weightedRandom())).containsOnlyKeys("a", "b");
        snapshot = snapshot.with(B.withStatus(InstanceStatus.MAINTENANCE));
        Map<String, Double> shares = shares(balancer, LoadBalancingStrategy.weightedRandom());
        assertThat(shares.get("a")).isCloseTo(0.7, within(0.05));
        assertThat(shares).containsOnlyKeys("a", "c", "d");
        snapshot = snapshot.with(A.withStatus(InstanceStatus.MAINTENANCE));
        assertThat(shares(balancer, LoadBalancingStrategy.weightedRandom())).containsOnlyKeys("c", "d");
    }

    @Test
    void removing_an_instance_moves_only_its_own_keys() {
        ServiceLoadBalancer balancer = balancer(LoadBalancerOptions.defaults());
        Function<Integer, String> owner = key -> balancer.pick(LoadBalancingStrategy.consistentHash("user" + key))
                .orElseThrow()
                .instance()
                .id();
        Map<Integer, String> before =
                IntStream.range(0, 1000).boxed().collect(Collectors.toMap(Function.identity(), owner));
        assertThat(before.values()).contains("a", "b", "c", "d");
        snapshot = snapshot.without("b");
        before.forEach((key, previous) -> {
            if (!previous.equals("b")) {
                assertThat(owner.apply(key)).isEqualTo(previous);
            }
        });
    }

    @Test
    void the_sticky_strategy_keeps_its_instance_until_it_is_removed() {
        ServiceLoadBalancer balancer = balancer(LoadBalancerOptions.defaults());
        LoadBalancingStrategy sticky = LoadBalancingStrategy.sticky();
        String chosen = balancer.pick(sticky).orElseThrow().instance().id();
        assertThat(shares(balancer, sticky)).containsOnlyKeys(chosen);
        snapshot = snapshot.without(chosen);
        assertThat(shares(balancer, sticky)).hasSize(1).doesNotContainKey(chosen);
    }

    @Test
    void a_new_instance_starts_with_a_small_share() {
        ServiceInstance added = new ServiceInstance(
                "orders", "new", "10.0.0.1", A.ports(), A.attributes(), 100, InstanceStatus.UP, Instant.now());
        snapshot = TestInstances.snapshot(A, added);
        ServiceLoadBalancer balancer = balancer(LoadBalancerOptions.defaults().withSlowStart(Duration.ofHours(1)));
        assertThat(shares(balancer, LoadBalancingStrategy.weightedRandom()).get("new"))
                .isCloseTo(1.0 / 11, within(0.03));
    }

    @Test
    void only_the_first_outcome_of_a_pick_counts() {
        snapshot = TestInstances.snapshot(A, B);
        ServiceLoadBalancer balancer = balancer(LoadBalancerOptions.defaults());
        PickedInstance pick = balancer.pick().orElseThrow();

        for (int i = 0; i < 100; i++) {
            pick.failed();
        }

        assertThat(shares(balancer, LoadBalancingStrategy.roundRobin())).containsOnlyKeys("a", "b");
    }

    @Test
    void an_avoided_suspect_is_better_than_an_ejected_instance() {
        snapshot = TestInstances.snapshot(A, Presence.AVOIDED.applyTo(B));
        ServiceLoadBalancer balancer = balancer(LoadBalancerOptions.defaults());
        assertThat(shares(balancer, LoadBalancingStrategy.minLoaded())).containsOnlyKeys("a");

        fail(balancer, Result.ERROR, "a"::equals);

        assertThat(shares(balancer, LoadBalancingStrategy.minLoaded())).containsOnlyKeys("b");
    }
}
