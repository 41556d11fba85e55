package dev.pharos.recipes.barrier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.kv.Get;
import dev.pharos.recipes.SharedServerTestBase;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@EveryServer
@Timeout(120)
final class DistributedDoubleBarrierTest extends SharedServerTestBase {
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final Duration SHORT = Duration.ofMillis(50);

    private final Session session = resources.push(Session.open(client, TTL));

    DistributedDoubleBarrierTest(TestServer server) {
        super(server, "step");
    }

    private DistributedDoubleBarrier participant(int size) {
        return DistributedDoubleBarrier.of(session, "step", size);
    }

    private long keys() {
        return client.kv().get(Get.prefix("step").countOnly()).count();
    }

    private static void joinAll(List<CompletableFuture<Void>> futures) {
        futures.forEach(CompletableFuture::join);
    }

    @Test
    void a_group_starts_and_ends_together_repeatedly() {
        int size = 50;
        List<DistributedDoubleBarrier> group =
                IntStream.range(0, size).mapToObj(i -> participant(size)).toList();
        for (int round = 0; round < 2; round++) {
            List<CompletableFuture<Void>> early = group.stream()
                    .skip(1)
                    .map(DistributedDoubleBarrier::enterAsync)
                    .toList();
            Await.until(() -> keys() == size - 1);
            assertThat(early).noneMatch(CompletableFuture::isDone);
            group.get(0).enterAsync().join();
            joinAll(early);
            List<CompletableFuture<Void>> leaving = group.stream()
                    .skip(1)
                    .map(DistributedDoubleBarrier::leaveAsync)
                    .toList();
            Await.until(() -> keys() <= 3);
            assertThat(leaving).noneMatch(CompletableFuture::isDone);
            group.get(0).leaveAsync().join();
            joinAll(leaving);
            assertThat(keys()).isZero();
        }
    }

    @Test
    void a_late_participant_joins_the_next_group() {
        DistributedDoubleBarrier first = participant(2);
        DistributedDoubleBarrier second = participant(2);
        joinAll(List.of(first.enterAsync(), second.enterAsync()));
        CompletableFuture<Void> third = participant(2).enterAsync();
        CompletableFuture<Void> fourth = participant(2).enterAsync();
        assertThat(third).isNotDone();
        joinAll(List.of(first.leaveAsync(), second.leaveAsync()));
        joinAll(List.of(third, fourth));
    }

    @Test
    void more_participants_than_the_size_form_several_groups() {
        List<DistributedDoubleBarrier> participants =
                IntStream.range(0, 12).mapToObj(i -> participant(3)).toList();
        joinAll(participants.stream()
                .map(participant -> participant.enterAsync().thenCompose(inside -> participant.leaveAsync()))
                .toList());
        assertThat(keys()).isZero();
    }

    @Test
    void a_participant_that_gives_up_is_not_counted() throws InterruptedException {
        assertThat(participant(2).enter(SHORT)).isFalse();
        CompletableFuture<Void> cancelled = participant(2).enterAsync();
        Await.until(() -> keys() == 1);
        cancelled.cancel(false);
        Await.until(() -> keys() == 0);
        DistributedDoubleBarrier waiting = participant(2);
        CompletableFuture<Void> entered = waiting.enterAsync();
        Await.until(() -> keys() == 1);
        assertThat(entered).isNotDone();
        assertThat(participant(2).enter(LONG)).isTrue();
        entered.join();
    }

    @Test
    void the_others_continue_when_one_dies_inside() throws InterruptedException {
        DistributedDoubleBarrier survivor = participant(2);
        CompletableFuture<Void> entered = survivor.enterAsync();
        try (Session other = Session.open(client, TTL)) {
            assertThat(DistributedDoubleBarrier.of(other, "step", 2).enter(LONG))
                    .isTrue();
            entered.join();
            assertThat(keys()).isEqualTo(3);
        }
        assertThat(survivor.leave(LONG)).isTrue();
        assertThat(keys()).isZero();
    }

    @Test
    void a_barrier_whose_group_died_opens_for_the_next_group() throws InterruptedException {
        try (Session other = Session.open(client, TTL)) {
            assertThat(DistributedDoubleBarrier.of(other, "step", 1).enter(LONG))
                    .isTrue();
        }
        Await.until(() -> keys() == 1);
        assertThat(participant(1).enter(LONG)).isTrue();
    }

    @Test
    void entering_fails_when_the_session_is_lost() {
        CompletableFuture<Void> entered = participant(2).enterAsync();
        Await.until(() -> keys() == 1);
        client.leases().revoke(session.lease().id());
        assertThatThrownBy(entered::join).hasCauseInstanceOf(SessionLostException.class);
    }

    @Test
    void leaving_returns_false_after_the_timeout() throws InterruptedException {
        DistributedDoubleBarrier first = participant(2);
        DistributedDoubleBarrier second = participant(2);
        joinAll(List.of(first.enterAsync(), second.enterAsync()));
        assertThat(first.leave(SHORT)).isFalse();
        assertThat(second.leave(LONG)).isTrue();
        assertThatThrownBy(() -> first.leave(SHORT)).isInstanceOf(IllegalStateException.class);
    }

    /** Follows the steps of etcd's recipe. */
    @Test
    void a_go_program_can_take_part() throws InterruptedException {
        DistributedDoubleBarrier java = participant(2);
        CompletableFuture<Void> entered = java.enterAsync();
        Await.until(() -> keys() == 1);
        client.kv().put("step/waiters/1755000000000000000", "");
        assertThat(client.kv().get(Get.prefix("step/waiters").countOnly()).count())
                .isEqualTo(2);
        client.kv().put("step/ready", "");
        entered.join();
        CompletableFuture<Void> left = java.leaveAsync();
        assertThat(left).isNotDone();
        client.kv().delete("step/waiters/1755000000000000000");
        left.join();
        assertThat(keys()).isZero();
    }

    @Test
    void an_object_can_enter_only_once() {
        DistributedDoubleBarrier participant = participant(2);
        CompletableFuture<Void> entered = participant.enterAsync();
        assertThatThrownBy(participant::enterAsync).isInstanceOf(IllegalStateException.class);
        entered.cancel(false);
        assertThatThrownBy(() -> participant(0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> participant(1).enter(Duration.ofSeconds(-1)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
