package dev.pharos.client.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.lease.RenewalQueue.RenewalResult;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.model.Subscription;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The guarantees of {@link KeepAliveLease}, with a simulated clock and server. */
final class KeepAliveLeaseTest {
    private static final long TTL = 60;
    private static final Duration THIRD = Duration.ofSeconds(TTL / 3);

    private final ManualSerialScheduler scheduler = new ManualSerialScheduler();
    private final ScriptedRenewalServer server = new ScriptedRenewalServer();
    private final List<Long> revoked = new ArrayList<>();
    private final LeaseRenewalService renewalService = new LeaseRenewalService(
            scheduler,
            server,
            lease -> {
                revoked.add(lease);
                return new CompletableFuture<>();
            },
            new CallbackDispatcher(Runnable::run),
            ClientMetrics.NONE);

    private KeepAliveLease newLease(long id) {
        return renewalService.add(id, LeaseValidity.ofSeconds(scheduler.now(), TTL));
    }

    private void awaitRenewal() {
        while (server.unanswered.isEmpty()) {
            scheduler.advance(Duration.ofMillis(10));
        }
    }

    private void answerAll() {
        while (!server.unanswered.isEmpty()) {
            server.answer(TTL);
            scheduler.runDue();
        }
    }

    @Test
    void no_stream_is_opened_before_the_first_renewal() {
        scheduler.advance(THIRD);
        assertThat(server.streams).isZero();
        newLease(1);
        assertThat(server.streams).isZero();
        awaitRenewal();
        assertThat(server.streams).isEqualTo(1);
        assertThat(server.unanswered).containsExactly(1L);
    }

    @Test
    void validity_counts_from_the_sending_of_the_renewal() {
        KeepAliveLease lease = newLease(1);
        awaitRenewal();
        scheduler.advance(Duration.ofSeconds(9));
        server.answer(TTL);
        scheduler.runDue();
        assertThat(lease.remaining())
                .isBetween(Duration.ofMillis(60_000 - 600 - 9_010), Duration.ofMillis(60_000 - 600 - 9_000));
    }

    @Test
    void responses_may_arrive_in_any_order() {
        List<KeepAliveLease> leases = List.of(newLease(1), newLease(2), newLease(3));
        scheduler.advance(THIRD);
        scheduler.advance(Duration.ofMillis(100));
        assertThat(server.unanswered).hasSize(3);
        server.answer(server.unanswered.removeLast(), TTL);
        server.answer(server.unanswered.removeLast(), 0);
        scheduler.advance(THIRD.dividedBy(2));
        assertThat(leases.stream().map(KeepAliveLease::state))
                .containsExactlyInAnyOrder(LeaseState.HELD, LeaseState.LOST, LeaseState.UNCERTAIN);
    }

    @Test
    void listeners_get_every_state_in_order() {
        KeepAliveLease lease = newLease(1);
        List<LeaseState> states = new ArrayList<>();
        lease.addListener(states::add);
        scheduler.advance(THIRD.multipliedBy(2));
        assertThat(states).containsExactly(LeaseState.HELD, LeaseState.UNCERTAIN);
        server.end(Status.UNAVAILABLE);
        scheduler.advance(Duration.ofSeconds(1));
        answerAll();
        CompletableFuture<LeaseLossReason> lost = lease.lost();
        scheduler.advance(Duration.ofSeconds(TTL + 20));
        assertThat(states)
                .containsExactly(
                        LeaseState.HELD, LeaseState.UNCERTAIN, LeaseState.HELD, LeaseState.UNCERTAIN, LeaseState.LOST);
        assertThat(lost).isCompletedWithValue(LeaseLossReason.NOT_RENEWED_IN_TIME);
    }

    @Test
    void after_a_pause_the_first_call_reports_the_loss() {
        KeepAliveLease lease = newLease(1);
        awaitRenewal();
        scheduler.skip(Duration.ofSeconds(TTL));
        assertThat(lease.state()).isEqualTo(LeaseState.LOST);
        assertThat(lease.remaining()).isZero();
        assertThat(lease.lost()).isNotDone();
        // This late response says that the lease is alive, but the application may already have acted on its loss.
        server.answer(TTL);
        scheduler.runDue();
        assertThat(lease.state()).isEqualTo(LeaseState.LOST);
        assertThat(lease.lost()).isCompletedWithValue(LeaseLossReason.NOT_RENEWED_IN_TIME);
    }

    @Test
    void after_an_outage_the_most_urgent_leases_are_renewed_first() {
        server.reachable = false;
        LongStream.range(1, 1_000).forEach(id -> {
            newLease(id);
            scheduler.advance(Duration.ofMillis(20));
        });
        scheduler.advance(THIRD);
        server.reachable = true;
        server.end(Status.UNAVAILABLE);
        scheduler.advance(Duration.ofMillis(25));
        assertThat(server.unanswered)
                .containsExactlyElementsOf(LongStream.rangeClosed(1, server.unanswered.size())
                        .boxed()
                        .toList());
        answerAll();
        assertThat(server.streams).isEqualTo(2);
    }

    @Test
    void renewals_spread_out_after_an_outage() {
        int leases = 6_000;
        LongStream.rangeClosed(1, leases).forEach(this::newLease);
        server.reachable = false;
        scheduler.advance(THIRD);
        server.reachable = true;
        server.end(Status.UNAVAILABLE);
        scheduler.advance(Duration.ofMillis(30));
        answerAll();
        for (int tenth = 0; tenth < 200; tenth++) {
            scheduler.advance(Duration.ofMillis(100));
            assertThat(server.unanswered.size()).isBetween(20, 40);
            answerAll();
        }
    }

    @Test
    void renewals_leave_an_unresponsive_server() {
        KeepAliveLease lease = newLease(1);
        scheduler.advance(Duration.ofSeconds(TTL / 2));
        assertThat(server.ends).containsExactly("avoided");
        scheduler.advance(Duration.ofSeconds(1));
        answerAll();
        assertThat(lease.state()).isEqualTo(LeaseState.HELD);
    }

    @Test
    void a_single_renewal_survives_a_failover() {
        newLease(1);
        awaitRenewal();
        CompletableFuture<RenewalResult> renewal = renewalService.renew(2, Duration.ofSeconds(TTL));
        scheduler.advance(THIRD);
        assertThat(server.ends).containsExactly("avoided");
        answerAll();
        assertThat(renewal).isCompletedWithValueMatching(RenewalResult::isAlive);
    }

    @Test
    void a_single_renewal_fails_if_the_server_rejects_it() {
        CompletableFuture<RenewalResult> renewal = renewalService.renew(1, Duration.ofSeconds(TTL));
        scheduler.runDue();
        server.end(Status.UNIMPLEMENTED);
        scheduler.runDue();
        assertThat(renewal).isCompletedExceptionally();
    }

    @Test
    void a_rejected_lease_does_not_affect_the_others() {
        List<KeepAliveLease> leases = List.of(newLease(1), newLease(2), newLease(3));
        scheduler.advance(THIRD);
        int rejections = 0;
        // The server ends the stream at the rejected renewal and doesn't look at later ones.
        for (int answers = 0; answers < 10; answers++) {
            if (server.unanswered.isEmpty()) {
                scheduler.advance(Duration.ofMillis(500));
            } else if (server.unanswered.peek() == 2) {
                rejections++;
                server.end(Status.PERMISSION_DENIED);
            } else {
                server.answer(TTL);
            }
            scheduler.runDue();
        }
        assertThat(leases.stream().map(KeepAliveLease::state))
                .containsExactly(LeaseState.HELD, LeaseState.LOST, LeaseState.HELD);
        assertThat(leases.get(1).lost()).isCompletedWithValue(LeaseLossReason.RENEWAL_REJECTED);
        assertThat(rejections).isBetween(1, 2);
    }

    @Test
    void renewals_are_retried_after_temporary_rejections() {
        KeepAliveLease lease = newLease(1);
        scheduler.advance(THIRD);
        for (Status status : List.of(Status.UNAVAILABLE, Status.UNAUTHENTICATED, Status.INVALID_ARGUMENT)) {
            server.end(status);
            scheduler.advance(Duration.ofMillis(500));
        }
        answerAll();
        assertThat(lease.state()).isEqualTo(LeaseState.HELD);
    }

    @Test
    void a_closed_lease_is_revoked_once_and_not_reported_as_lost() {
        KeepAliveLease lease = newLease(1);
        List<LeaseState> states = new ArrayList<>();
        lease.addListener(states::add);
        CompletableFuture<LeaseLossReason> lost = lease.lost();
        lease.close();
        lease.close();
        assertThat(lease.state()).isEqualTo(LeaseState.LOST);
        scheduler.advance(Duration.ofSeconds(2 * TTL));
        assertThat(lost).isCancelled();
        assertThat(states).containsExactly(LeaseState.HELD);
        assertThat(revoked).containsExactly(1L);
        assertThat(server.streams).isZero();
    }

    @Test
    void leases_expire_after_their_client_is_closed() {
        KeepAliveLease lease = newLease(1);
        awaitRenewal();
        renewalService.close();
        scheduler.runDue();
        assertThat(lease.lost()).isCancelled();
        assertThat(lease.state()).isEqualTo(LeaseState.HELD);
        assertThat(newLease(2).lost()).isNotDone();
        scheduler.advance(Duration.ofSeconds(TTL));
        assertThat(lease.state()).isEqualTo(LeaseState.LOST);
        assertThat(server.unanswered).isEmpty();
    }

    @Test
    void a_lease_expires_after_its_renewal_is_stopped() {
        KeepAliveLease lease = newLease(1);
        lease.stopRenewal();
        lease.close();
        assertThat(revoked).isEmpty();
        assertThat(lease.lost()).isCancelled();
        assertThat(lease.state()).isEqualTo(LeaseState.HELD);
        scheduler.advance(Duration.ofSeconds(TTL));
        assertThat(lease.state()).isEqualTo(LeaseState.LOST);
        assertThat(server.streams).isZero();
    }

    @Test
    void a_removed_listener_gets_no_more_calls() {
        KeepAliveLease lease = newLease(1);
        List<LeaseState> states = new ArrayList<>();
        Subscription subscription = lease.addListener(states::add);
        subscription.close();
        scheduler.advance(Duration.ofSeconds(TTL));
        assertThat(states).containsExactly(LeaseState.HELD);
    }

    @Test
    void thousands_of_leases_keep_one_stream_while_a_slow_server_responds() {
        List<KeepAliveLease> leases =
                LongStream.rangeClosed(1, 3_000).mapToObj(this::newLease).toList();

        for (int responses = 0; responses < 3 * leases.size(); responses++) {
            awaitRenewal();
            scheduler.advance(THIRD.dividedBy(leases.size()));
            server.answer(TTL);
            scheduler.runDue();
        }

        assertThat(leases).allMatch(lease -> lease.state() == LeaseState.HELD);
        assertThat(server.streams).isOne();
    }
}
