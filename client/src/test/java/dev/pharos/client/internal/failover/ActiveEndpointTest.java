package dev.pharos.client.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.internal.failover.ActiveEndpoint.TrackedCall;
import dev.pharos.client.internal.failover.FakeMember.State;
import dev.pharos.client.model.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ActiveEndpointTest {
    private static final Duration FAILBACK_INTERVAL = Duration.ofMinutes(1);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final List<Endpoint> THREE =
            List.of(Endpoint.parse("a:1"), Endpoint.parse("b:1"), Endpoint.parse("c:1"));

    private final ManualScheduler scheduler = new ManualScheduler();
    private final Random random = new Random(1);
    private final Map<String, FakeMember> members = new HashMap<>();
    private final ActiveEndpoint<FakeMember> activeEndpoint = activeEndpoint(7);
    private int outages;

    private ActiveEndpoint<FakeMember> activeEndpoint(long seed) {
        RankedEndpoints<FakeMember> endpoints = new RankedEndpoints<>(
                THREE,
                endpoint -> members.computeIfAbsent(endpoint.text(), text -> new FakeMember(endpoint, scheduler)),
                seed);
        return new ActiveEndpoint<>(
                endpoints,
                new FailoverContext(scheduler, scheduler::nanos, random, FAILBACK_INTERVAL),
                () -> outages++);
    }

    private FakeMember await(CompletableFuture<FakeMember> search) {
        scheduler.advance(Duration.ZERO);
        assertThat(search).isCompleted();
        return search.join();
    }

    private void setAllStates(State state) {
        members.values().forEach(member -> member.setState(state));
    }

    /** A call that waits for a response. */
    private final class FakeCall implements TrackedCall<FakeMember> {
        private final ResponseTimer timer = new ResponseTimer();
        private final List<FakeMember> moves = new ArrayList<>();
        private final List<FakeMember> activeMembers = new ArrayList<>();
        private boolean aborted;

        FakeCall(FakeMember member) {
            activeEndpoint.track(this);
            activeEndpoint.onRequestSent(this, member.connectionId());
        }

        @Override
        public ResponseTimer timer() {
            return timer;
        }

        @Override
        public void moveTo(FakeMember serving) {
            timer.stop();
            moves.add(serving);
        }

        @Override
        public void onActiveEndpointChanged(FakeMember to) {
            activeMembers.add(to);
        }

        @Override
        public void abort() {
            aborted = true;
        }
    }

    @Test
    void calls_stay_with_the_first_member() {
        FakeMember first = await(activeEndpoint.findServing());
        scheduler.advance(Duration.ofHours(1));
        assertThat(activeEndpoint.findServing()).isCompletedWithValue(first);
        assertThat(members.values().stream().filter(FakeMember::isConnected)).containsExactly(first);
    }

    @Test
    void the_first_reachable_member_is_used_without_a_health_check() {
        assertThat(await(activeEndpoint.findServing()).healthChecks()).isZero();
    }

    @Test
    void many_clients_spread_evenly() {
        Map<FakeMember, Integer> clients = new HashMap<>();
        for (int seed = 0; seed < 3000; seed++) {
            clients.merge(await(activeEndpoint(seed).findServing()), 1, Integer::sum);
        }
        assertThat(clients).hasSize(3);
        assertThat(clients.values()).allMatch(count -> count > 900 && count < 1100);
    }

    @Test
    void calls_leave_an_unresponsive_member_within_a_second() {
        FakeMember first = await(activeEndpoint.findServing());
        FakeCall read = new FakeCall(first);
        first.setState(State.UNRESPONSIVE);
        scheduler.advance(SECOND);
        assertThat(read.moves).hasSize(1).doesNotContain(first);
        assertThat(activeEndpoint.findServing()).isCompletedWithValue(read.moves.get(0));
    }

    @Test
    void calls_stay_with_a_slow_member_that_passes_health_checks() {
        FakeMember first = await(activeEndpoint.findServing());
        FakeCall slow = new FakeCall(first);
        scheduler.advance(Duration.ofMinutes(10));
        assertThat(slow.moves).isEmpty();
        assertThat(first.healthChecks()).isBetween(5, 15);
        assertThat(activeEndpoint.findServing()).isCompletedWithValue(first);
    }

    @Test
    void a_member_that_answers_other_calls_needs_no_health_check() {
        FakeMember first = await(activeEndpoint.findServing());
        FakeCall slow = new FakeCall(first);
        first.answerOtherCalls();
        scheduler.advance(Duration.ofMinutes(1));
        assertThat(slow.moves).isEmpty();
        assertThat(first.healthChecks()).isZero();
    }

    @Test
    void idle_watches_leave_an_unresponsive_member_with_the_calls() {
        FakeMember first = await(activeEndpoint.findServing());
        FakeCall watch = new FakeCall(first);
        watch.timer.stop();
        FakeCall read = new FakeCall(first);
        first.setState(State.UNRESPONSIVE);
        scheduler.advance(SECOND);
        assertThat(watch.activeMembers).isEqualTo(read.moves).hasSize(1);
    }

    @Test
    void calls_do_not_move_while_there_is_no_leader() {
        FakeMember first = await(activeEndpoint.findServing());
        FakeCall read = new FakeCall(first);
        setAllStates(State.NO_LEADER);
        scheduler.advance(Duration.ofSeconds(5));
        assertThat(read.moves).isEmpty();
        assertThat(activeEndpoint.findServing()).isCompletedWithValue(first);
    }

    @Test
    void after_a_rejection_calls_wait_for_a_healthy_member() {
        FakeMember first = await(activeEndpoint.findServing());
        setAllStates(State.NO_LEADER);
        activeEndpoint.markFailed(first);
        CompletableFuture<FakeMember> next = activeEndpoint.findServing();
        scheduler.advance(Duration.ofSeconds(5));
        assertThat(next).isNotDone();
        assertThat(await(activeEndpoint.findConnected()).isConnected()).isTrue();
        FakeMember leading = members.values().stream()
                .filter(member -> member != first)
                .findFirst()
                .orElseThrow();
        leading.setState(State.SERVING);
        scheduler.advance(SECOND);
        assertThat(next).isCompletedWithValue(leading);
    }

    @Test
    void a_member_is_found_within_a_second_after_a_long_outage() {
        setAllStates(State.DOWN);
        for (int outage = 0; outage < 100; outage++) {
            CompletableFuture<FakeMember> search = activeEndpoint.findServing();
            scheduler.advance(Duration.ofMinutes(10));
            assertThat(search).isNotDone();
            setAllStates(State.SERVING);
            scheduler.advance(SECOND);
            assertThat(search).isDone();
            setAllStates(State.DOWN);
        }
    }

    @Test
    void waiting_calls_share_reconnect_attempts_and_none_are_made_without_calls() {
        setAllStates(State.DOWN);
        List<CompletableFuture<FakeMember>> waiting = new ArrayList<>();
        for (int call = 0; call < 1000; call++) {
            waiting.add(activeEndpoint.findServing());
        }
        scheduler.advance(Duration.ofMinutes(1));
        assertThat(members.values()).allMatch(member -> member.connectAttempts() < 100);
        waiting.forEach(call -> call.cancel(false));
        scheduler.advance(SECOND);
        int before = members.get("a:1").connectAttempts();
        scheduler.advance(Duration.ofMinutes(1));
        assertThat(members.get("a:1").connectAttempts()).isEqualTo(before);
    }

    @Test
    void clients_fail_back_to_their_preferred_member_at_different_times() {
        List<ActiveEndpoint<FakeMember>> clients = new ArrayList<>();
        for (int seed = 0; seed < 300; seed++) {
            clients.add(activeEndpoint(seed));
        }
        List<FakeMember> first =
                clients.stream().map(each -> await(each.findServing())).toList();
        FakeMember lost = members.get("a:1");
        lost.setState(State.DOWN);
        clients.forEach(each -> await(each.findServing()));
        lost.setState(State.SERVING);
        scheduler.advance(Duration.ofSeconds(20));
        assertThat(clients).noneMatch(each -> each.findServing().join() == lost);
        scheduler.advance(Duration.ofSeconds(40));
        long early = clients.stream()
                .filter(each -> each.findServing().join() == lost)
                .count();
        assertThat(early).isBetween(20L, 80L);
        scheduler.advance(Duration.ofSeconds(40));
        assertThat(clients.stream().map(each -> each.findServing().join())).containsExactlyElementsOf(first);
    }

    @Test
    void streams_on_other_members_are_told_about_a_failback() {
        FakeMember first = await(activeEndpoint.findServing());
        first.setState(State.DOWN);
        FakeMember second = await(activeEndpoint.findServing());
        FakeCall watch = new FakeCall(second);
        watch.timer.stop();
        first.setState(State.SERVING);
        scheduler.advance(Duration.ofMinutes(2));
        assertThat(watch.activeMembers).containsExactly(first);
    }

    @Test
    void members_from_the_member_list_are_preferred_to_configured_endpoints() {
        FakeMember first = await(activeEndpoint.findServing());
        activeEndpoint.update(THREE, List.of(Endpoint.parse("x:1")));
        assertThat(activeEndpoint.findServing()).isCompletedWithValue(first);
        scheduler.advance(Duration.ofMinutes(2));
        FakeMember learned = activeEndpoint.findServing().join();
        assertThat(learned.endpoint().text()).isEqualTo("x:1");
        learned.setState(State.DOWN);
        assertThat(await(activeEndpoint.findServing())).isEqualTo(first);
        activeEndpoint.update(THREE, List.of(Endpoint.parse("y:1")));
        assertThat(learned.isShutdown()).isTrue();
        assertThat(members.values().stream().filter(FakeMember::isShutdown)).containsExactly(learned);
    }

    @Test
    void closing_aborts_calls_in_progress() {
        FakeCall call = new FakeCall(await(activeEndpoint.findServing()));
        activeEndpoint.close();
        assertThat(call.aborted).isTrue();
    }

    @Test
    void a_member_list_that_arrives_during_the_close_leaves_no_connection() {
        Endpoint added = Endpoint.parse("d:1");
        scheduler.execute(() -> activeEndpoint.update(THREE, List.of(added)));

        activeEndpoint.close();
        scheduler.advance(Duration.ZERO);

        assertThat(members).containsKey(added.text());
        assertThat(members.values()).allMatch(FakeMember::isClosed);
    }

    @Test
    void a_member_list_that_arrives_after_the_close_opens_no_connection() {
        activeEndpoint.close();
        scheduler.execute(() -> activeEndpoint.update(THREE, List.of(Endpoint.parse("d:1"))));
        scheduler.advance(Duration.ZERO);

        assertThat(members.values()).allMatch(FakeMember::isClosed);
    }

    @Test
    void an_outage_is_reported_once_for_all_waiting_calls() {
        await(activeEndpoint.findServing());
        setAllStates(State.DOWN);
        CompletableFuture<FakeMember> first = activeEndpoint.findServing();
        scheduler.advance(Duration.ofSeconds(4));
        assertThat(outages).isZero();
        scheduler.advance(Duration.ofSeconds(2));
        first.cancel(false);
        CompletableFuture<FakeMember> unused = activeEndpoint.findServing();
        scheduler.advance(Duration.ofSeconds(20));
        assertThat(outages).isEqualTo(1);
        setAllStates(State.SERVING);
        scheduler.advance(Duration.ofMinutes(3));
        assertThat(outages).isEqualTo(1);
    }

    @Test
    void a_search_in_progress_tries_new_endpoints() {
        members.values().forEach(member -> member.setState(State.DOWN));
        CompletableFuture<FakeMember> search = activeEndpoint.findServing();
        scheduler.advance(Duration.ofSeconds(3));
        activeEndpoint.update(List.of(Endpoint.parse("x:1")), List.of());
        assertThat(await(search).endpoint().text()).isEqualTo("x:1");
    }
}
