package dev.pharos.discovery.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.pharos.discovery.TestInstances;
import dev.pharos.discovery.loadbalancer.BalancedCall.Result;
import dev.pharos.discovery.loadbalancer.Simulation.Counts;
import dev.pharos.discovery.loadbalancer.Simulation.Reply;
import dev.pharos.formats.registry.ServiceInstance;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks with default options that the load balancer avoids sick instances, and that it does no harm otherwise. */
@Tag("long")
final class LoadBalancerSimulationTest {
    private static final LoadBalancerOptions DEFAULTS = LoadBalancerOptions.defaults();
    private static final List<String> IDS = List.of("a", "b", "c", "d");

    enum Sickness {
        FAILS,
        FAILS_HALF,
        HANGS,
        SLOW,
        BREAKS_CONNECTIONS;

        Reply reply(Simulation simulation) {
            return switch (this) {
                case FAILS -> Reply.of(Result.ERROR);
                case FAILS_HALF -> simulation.random.nextBoolean() ? Reply.of(Result.ERROR) : simulation.healthy();
                case HANGS -> Reply.after(3600);
                case SLOW -> Reply.after(0.5 + simulation.healthy().seconds());
                case BREAKS_CONNECTIONS -> Reply.of(Result.BROKEN);
            };
        }
    }

    private static Simulation simulation(long seed, int instances) {
        return new Simulation(
                seed, IDS.stream().limit(instances).map(TestInstances::of).toArray(ServiceInstance[]::new));
    }

    private static void assertEvenShares(Counts counts) {
        IDS.forEach(id -> assertThat(counts.shareOf(id)).as("%s", counts).isCloseTo(0.25, withinPercentage(10)));
    }

    private static void assertFewRetries(Counts counts) {
        assertThat(counts.allAttempts()).as("%s", counts).isLessThan((int) (1.2 * counts.calls));
    }

    /** Returns the median number of bad calls in the 30 seconds after instance {@code a} has fallen sick. */
    private static int badCalls(Sickness sickness, LongFunction<Simulation> setup) {
        int[] bad = LongStream.range(0, 5)
                .mapToObj(setup)
                .mapToInt(simulation -> {
                    simulation.run(10);
                    simulation.set("a", path -> sickness.reply(simulation));
                    Counts counts = simulation.run(30);
                    return counts.failed + counts.slow;
                })
                .sorted()
                .toArray();
        return bad[bad.length / 2];
    }

    private static LongFunction<Simulation> posting(int instances, double perSecond) {
        return seed -> {
            Simulation simulation = simulation(seed, instances);
            simulation.addCaller(DEFAULTS, perSecond, () -> "POST /orders/" + simulation.random.nextInt(1000));
            return simulation;
        };
    }

    @ParameterizedTest
    @EnumSource
    void a_sick_instance_costs_few_calls_even_if_none_can_be_repeated(Sickness sickness) {
        assertThat(badCalls(sickness, posting(4, 40))).isLessThanOrEqualTo(6);
        assertThat(badCalls(sickness, posting(2, 40))).isLessThanOrEqualTo(8);
        assertThat(badCalls(sickness, posting(4, 1))).isLessThanOrEqualTo(5);
        assertThat(badCalls(sickness, posting(4, 400))).isLessThanOrEqualTo(20);
    }

    @ParameterizedTest
    @EnumSource
    void calls_leave_a_zone_whose_only_instance_is_sick(Sickness sickness) {
        int bad = badCalls(sickness, seed -> {
            Simulation simulation =
                    new Simulation(seed, TestInstances.inZone("near", "a"), TestInstances.inZone("far", "b"));
            simulation.addCaller(DEFAULTS.withPreferredZone("near"), 40, () -> "POST /");
            return simulation;
        });

        assertThat(bad).isLessThanOrEqualTo(10);
    }

    @ParameterizedTest
    @EnumSource
    void instances_that_are_sick_from_the_start_are_avoided_and_return_when_they_recover(Sickness sickness) {
        Simulation simulation = simulation(1, 4);
        simulation.set("a", path -> sickness.reply(simulation));
        simulation.set("b", path -> sickness.reply(simulation));
        simulation.addCaller(40);

        Counts sick = simulation.run(60);
        simulation.setAll(path -> simulation.healthy());
        simulation.run(37);

        assertThat(sick.failed + sick.slow).as("%s", sick).isLessThan(sick.calls / 25);
        assertEvenShares(simulation.run(10));
    }

    @Test
    void a_hung_instance_is_avoided_by_a_caller_without_a_timeout() {
        Simulation simulation = posting(4, 40).apply(1);
        simulation.timeoutSeconds = 1e6;
        simulation.run(10);
        simulation.set("a", path -> Reply.after(3600));

        assertThat(simulation.run(30).attempts.get("a")).isLessThanOrEqualTo(6);
    }

    @Test
    void the_calls_in_progress_do_not_extend_an_ejection() {
        Simulation simulation = posting(4, 2000).apply(1);
        simulation.setAll(path -> Reply.after(0.2));
        simulation.run(2);
        simulation.set("a", path -> new Reply(Result.ERROR, 0.2));
        assertThat(simulation.run(1).ejections).isEqualTo(1);

        simulation.setAll(path -> Reply.after(0.2));
        simulation.run(4);

        assertEvenShares(simulation.run(1));
    }

    @Test
    void a_request_that_was_not_sent_finds_the_last_live_instance_in_another_zone() {
        Simulation simulation = new Simulation(1, TestInstances.inZone("far", "live"));
        for (int i = 0; i < 20; i++) {
            simulation.snapshot = simulation.snapshot.with(TestInstances.inZone("near", "dead" + i));
            simulation.set("dead" + i, path -> Reply.of(Result.NOT_SENT));
        }
        simulation.addCaller(DEFAULTS.withPreferredZone("near").withMaxRetries(0), 40, () -> "POST /");

        assertThat(simulation.run(60).failed).isZero();
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.1, 1, 2, 5, 20, 200})
    void shares_follow_the_weights_at_any_concurrency(double concurrency) {
        Simulation simulation = new Simulation(
                1,
                TestInstances.of("a"),
                TestInstances.of("b").withWeight(99),
                TestInstances.of("canary").withWeight(10));
        simulation.setAll(path -> Reply.after(simulation.logNormal(0.02, 0.5)));
        simulation.addCaller(concurrency * 50);

        Counts counts = simulation.run(200 / concurrency);

        for (ServiceInstance instance : simulation.snapshot.instances()) {
            assertThat(counts.shareOf(instance.id()))
                    .as("%s", counts)
                    .isCloseTo(instance.weight() / 209.0, withinPercentage(10));
        }
    }

    @ParameterizedTest
    @EnumSource
    void no_instance_is_overrun_when_all_are_sick(Sickness sickness) {
        Simulation simulation = simulation(1, 4);
        simulation.addCaller(DEFAULTS, 100, () -> "GET /");
        simulation.run(30);
        simulation.setAll(path -> sickness.reply(simulation));

        Counts counts = simulation.run(60);

        assertEvenShares(counts);
        assertFewRetries(counts);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/broken", "/orders/13"})
    void a_url_that_always_fails_does_not_count_against_the_instances(String broken) {
        Simulation simulation = simulation(1, 4);
        simulation.setAll(path -> path.equals(broken) ? Reply.of(Result.ERROR) : simulation.healthy());
        simulation.addCaller(DEFAULTS, 40, () -> "GET " + (simulation.random.nextInt(5) == 0 ? broken : "/orders/1"));

        Counts counts = simulation.run(600);

        assertEvenShares(counts);
        assertFewRetries(counts);
        assertThat(counts.ejections).isLessThanOrEqualTo(3);
    }

    @Test
    void a_slow_instance_is_found_among_fast_and_slow_endpoints() {
        Simulation simulation = simulation(1, 4);
        Simulation.Behavior mixed =
                path -> path.equals("/report") ? Reply.after(simulation.logNormal(0.8, 0.2)) : simulation.healthy();
        simulation.setAll(mixed);
        simulation.addCaller(DEFAULTS, 40, () -> simulation.random.nextInt(4) == 0 ? "GET /report" : "GET /");
        Counts healthy = simulation.run(300);
        assertEvenShares(healthy);
        assertThat(healthy.ejections).isZero();

        simulation.set("a", path -> Reply.after(mixed.reply(path).seconds() + 0.5));

        assertThat(simulation.run(30).shareOf("a")).isLessThan(0.025);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.002, 0.02, 0.2, 1})
    void long_streams_on_the_same_url_do_not_starve_their_instances(double fraction) {
        Simulation simulation = posting(4, 40).apply(1);
        simulation.timeoutSeconds = 1e6;
        simulation.setAll(path -> simulation.random.nextDouble() < fraction
                ? Reply.after(simulation.logNormal(60, 1))
                : simulation.healthy());

        Counts counts = simulation.run(600);

        assertEvenShares(counts);
        assertThat(counts.ejections).isLessThanOrEqualTo(5);
    }

    @Test
    void a_long_tail_of_latencies_rarely_ejects_an_instance() {
        Simulation simulation = posting(4, 40).apply(1);
        simulation.setAll(path -> Reply.after(simulation.logNormal(0.03, 1.5)));

        Counts counts = simulation.run(600);

        assertEvenShares(counts);
        assertThat(counts.ejections).isLessThanOrEqualTo(5);
    }

    @Test
    void one_very_fast_instance_does_not_make_the_others_outliers() {
        Simulation simulation = posting(4, 10).apply(1);
        simulation.setAll(path -> Reply.after(0.2));
        simulation.set("a", path -> simulation.healthy());

        assertEvenShares(simulation.run(300));
    }

    /** Each instance serves one call at a time, and rejects calls that would wait longer than the given time. */
    @ParameterizedTest
    @CsvSource({"1, 0.05", "1, 1", "5, 0.05", "5, 1"})
    void two_hundred_callers_do_not_make_an_overload_worse(double perSecond, double maxWaitSeconds) {
        Simulation simulation = simulation(1, 4);
        for (int i = 0; i < 200; i++) {
            simulation.addCaller(DEFAULTS, perSecond, () -> "GET /");
        }
        simulation.run(30);
        double capacity = 200 * perSecond / 1.5;
        for (String id : IDS) {
            double[] busyUntil = {0};
            simulation.set(id, path -> {
                if (busyUntil[0] - simulation.now() > maxWaitSeconds) {
                    return Reply.of(Result.ERROR);
                }
                busyUntil[0] = Math.max(busyUntil[0], simulation.now()) + IDS.size() / capacity;
                return Reply.after(busyUntil[0] - simulation.now());
            });
        }

        Counts counts = simulation.run(30);

        assertEvenShares(counts);
        assertFewRetries(counts);
        assertThat(counts.calls - counts.failed).as("%s", counts).isGreaterThan((int) (0.9 * capacity * 30));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void a_slow_instance_makes_room_for_the_ejection_of_a_failing_one(int instances) {
        Simulation simulation = posting(instances, 40).apply(1);
        simulation.run(10);
        simulation.set("a", path -> Reply.after(0.1));
        simulation.run(60);

        simulation.set("b", path -> Reply.of(Result.ERROR));

        assertThat(simulation.run(120).failed).isLessThan(30);
    }

    @ParameterizedTest
    @CsvSource({"TIMED_OUT, 2, 40", "TIMED_OUT, 3, 40", "CANCELLED, 2, 40", "CANCELLED, 3, 40", "CANCELLED, 2, 1"})
    void a_slow_instance_makes_room_for_the_ejection_of_a_hanging_one(
            Result resultOfTimeout, int instances, int perSecond) {
        for (int seed = 0; seed < 10; seed++) {
            Simulation simulation = posting(instances, perSecond).apply(seed);
            simulation.resultOfTimeout = resultOfTimeout;
            simulation.run(10);
            simulation.set("a", path -> Reply.after(0.1));
            simulation.run(60);

            simulation.set("b", path -> Reply.after(3600));

            // The only instance in service gets all calls until the first one times out.
            assertThat(simulation.run(120).failed).isLessThan(20 + (instances == 2 ? 2 * perSecond : 0));
        }
    }

    @ParameterizedTest
    @ValueSource(doubles = {2, 60})
    void calls_that_are_abandoned_at_a_healthy_instance_do_not_bring_a_hanging_one_back(double timeoutSeconds) {
        for (int seed = 0; seed < 10; seed++) {
            Simulation simulation = posting(2, 40).apply(seed);
            simulation.resultOfTimeout = Result.CANCELLED;
            simulation.timeoutSeconds = timeoutSeconds;
            simulation.run(10);
            simulation.set("a", path -> Reply.after(3600));
            simulation.run(10);

            simulation.set(
                    "b",
                    path -> simulation.random.nextInt(10) == 0
                            ? new Reply(Result.CANCELLED, 0.5)
                            : simulation.healthy());

            assertThat(simulation.run(120).shareOf("a")).isLessThan(0.01);
        }
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.002, 1})
    void all_instances_return_together_after_the_caller_was_cut_off(double secondsToFail) {
        Simulation simulation = posting(4, 200).apply(1);
        simulation.setAll(path -> new Reply(Result.NOT_SENT, secondsToFail));
        simulation.run(25);

        simulation.setAll(path -> simulation.healthy());
        simulation.run(2);

        assertEvenShares(simulation.run(2));
    }

    @Test
    void calls_leave_a_zone_whose_instances_all_fail() {
        for (int seed = 0; seed < 10; seed++) {
            Simulation simulation = new Simulation(
                    seed,
                    IDS.stream()
                            .map(id -> TestInstances.inZone(id.compareTo("c") < 0 ? "near" : "far", id))
                            .toArray(ServiceInstance[]::new));
            simulation.addCaller(DEFAULTS.withPreferredZone("near"), 40, () -> "POST /");
            simulation.run(seed);
            simulation.set("a", path -> Reply.of(Result.ERROR));
            simulation.set("b", path -> Reply.of(Result.ERROR));

            assertThat(simulation.run(60).failed).isLessThan(100);
        }
    }

    @Test
    void an_instance_is_ejected_if_one_of_its_endpoints_is_broken() {
        Simulation simulation = simulation(1, 4);
        simulation.addCaller(DEFAULTS, 40, () -> simulation.random.nextInt(10) == 0 ? "POST /pay" : "GET /");
        simulation.run(60);

        simulation.set("a", path -> path.equals("/pay") ? Reply.of(Result.ERROR) : simulation.healthy());

        assertThat(simulation.run(300).failed).isLessThan(60);
    }

    @Test
    void a_canary_inherits_all_calls_only_if_the_large_instance_keeps_failing_all_of_them() {
        Simulation simulation = new Simulation(
                1, TestInstances.of("a"), TestInstances.of("canary").withWeight(5));
        simulation.addCaller(DEFAULTS, 100, () -> "POST /");
        simulation.run(10);

        simulation.setAll(path -> Reply.of(Result.ERROR));
        simulation.run(0.3);
        simulation.setAll(path -> simulation.healthy());
        assertThat(simulation.run(3).shareOf("canary")).isLessThan(0.1);

        simulation.set("a", path -> Sickness.FAILS_HALF.reply(simulation));
        assertThat(simulation.run(30).shareOf("canary")).isLessThan(0.1);

        simulation.set("a", path -> Reply.of(Result.ERROR));
        assertThat(simulation.run(30).shareOf("canary")).isGreaterThan(0.9);
    }

    @Test
    void a_broken_instance_does_not_return_in_exchange_for_a_flaky_one() {
        Simulation simulation = posting(3, 40).apply(1);
        simulation.set("a", path -> Reply.of(Result.ERROR));
        simulation.run(60);

        simulation.set("b", path -> simulation.random.nextInt(5) == 0 ? Reply.of(Result.ERROR) : simulation.healthy());

        assertThat(simulation.run(120).shareOf("a")).isLessThan(0.02);
    }

    @Test
    void a_busy_url_that_fails_everywhere_does_not_drive_calls_out_of_the_zone() {
        Simulation simulation = new Simulation(
                1,
                TestInstances.inZone("near", "a"),
                TestInstances.inZone("near", "b"),
                TestInstances.inZone("far", "c"));
        simulation.setAll(path -> path.equals("/broken") ? Reply.of(Result.ERROR) : simulation.healthy());
        simulation.addCaller(
                DEFAULTS.withPreferredZone("near"),
                400,
                () -> simulation.random.nextBoolean() ? "POST /broken" : "POST /");

        assertThat(simulation.run(60).shareOf("c")).isLessThan(0.05);
    }

    @Test
    void a_url_that_always_fails_leaves_the_retry_budget_to_the_others() {
        Simulation simulation = simulation(1, 4);
        int[] brokenAttempts = {0};
        int[] brokenCalls = {0};
        simulation.setAll(path -> {
            boolean isBroken = path.equals("/broken");
            brokenAttempts[0] += isBroken ? 1 : 0;
            return isBroken || simulation.random.nextInt(50) == 0 ? Reply.of(Result.ERROR) : simulation.healthy();
        });
        simulation.addCaller(DEFAULTS, 40, () -> {
            boolean isBroken = simulation.random.nextInt(5) == 0;
            brokenCalls[0] += isBroken ? 1 : 0;
            return isBroken ? "GET /broken" : "GET /";
        });

        Counts counts = simulation.run(300);

        assertThat(brokenAttempts[0] - brokenCalls[0]).as("hopeless retries").isLessThan(20);
        assertThat(counts.failed - brokenCalls[0])
                .as("of about 190 sporadic errors")
                .isLessThan(20);
    }

    @Test
    void a_refusing_instance_returns_as_quickly_after_a_long_outage_as_after_a_short_one() {
        for (int seconds = 100; seconds < 130; seconds += 10) {
            Simulation simulation = posting(4, 200).apply(1);
            simulation.set("a", path -> Reply.of(Result.NOT_SENT));
            simulation.run(seconds);
            simulation.set("a", path -> simulation.healthy());
            simulation.run(5);

            assertEvenShares(simulation.run(10));
        }
    }

    @Test
    void a_slow_start_ends_without_any_change_in_the_registry() {
        ServiceInstance old = TestInstances.of("old");
        ServiceInstance added = new ServiceInstance(
                "orders", "new", old.host(), old.ports(), old.attributes(), 100, old.status(), Simulation.START);
        Simulation simulation = new Simulation(1, old, added);
        simulation.addCaller(DEFAULTS.withSlowStart(Duration.ofMinutes(1)), 200, () -> "GET /");

        assertThat(simulation.run(5).shareOf("new")).isLessThan(0.15);
        simulation.run(60);
        assertThat(simulation.run(10).shareOf("new")).isCloseTo(0.5, withinPercentage(10));
    }
}
