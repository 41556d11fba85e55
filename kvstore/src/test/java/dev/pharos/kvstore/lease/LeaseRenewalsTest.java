package dev.pharos.kvstore.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions.Checkpoints;
import dev.pharos.kvstore.lease.LeaseStore.RemainingTtl;
import dev.pharos.kvstore.lease.LeaseStore.StoredLease;
import dev.pharos.kvstore.lease.LeaseStore.TimeToLive;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LeaseRenewalsTest {
    private static final Duration EXTENSION = Duration.ofSeconds(1);

    private final ManualClock clock = new ManualClock();
    private final LeaseStore book = new LeaseStore(LeaseOptions.of(2, Checkpoints.ON), clock, Runnable::run);
    private final ProposalLog log = new ProposalLog(book);
    private final LeaseRenewals renewals = new LeaseRenewals(book, log);

    @Test
    void a_renewal_restores_the_full_ttl_without_a_log_entry() {
        book.promote(EXTENSION, 1);
        book.grant(1, 10);
        clock.advanceSeconds(9);
        assertThat(renew(1)).isCompletedWithValue(10L);
        assertThat(book.timeToLive(1)).contains(new TimeToLive(10, 10));
        assertThat(log.onTheirWay()).isEmpty();
    }

    /** The leader may need longer than the TTL to respond, for example because its disk hangs. */
    @Test
    void a_lease_does_not_expire_while_its_renewal_is_pending() {
        book.promote(EXTENSION, 1);
        book.grant(1, 10);
        clock.advanceSeconds(9);
        book.extendForRenewal(1);
        clock.advanceSeconds(9);
        assertThat(book.pollExpired(1, 10)).isEmpty();
        clock.advanceSeconds(1);
        assertThat(book.pollExpired(1, 10)).containsExactly(1L);
    }

    @Test
    void renewing_an_unknown_lease_returns_zero() {
        book.promote(EXTENSION, 1);
        assertThat(renew(1)).isCompletedWithValue(0L);
    }

    @Test
    void a_follower_does_not_renew_leases() {
        book.grant(1, 10);
        rejected(renew(1));
        book.promote(EXTENSION, 1);
        book.demote();
        rejected(renew(1));
    }

    @Test
    void renewing_an_expired_lease_waits_until_the_revoke_is_visible() {
        book.promote(EXTENSION, 1);
        book.grant(1, 10);
        clock.advanceSeconds(10);
        CompletableFuture<Long> first = renew(1);
        CompletableFuture<Long> second = renew(1);
        book.revoke(1);
        assertThat(first).isNotDone();
        book.completeRevokes();
        assertThat(first).isCompletedWithValue(0L);
        assertThat(second).isCompletedWithValue(0L);
    }

    @Test
    void pending_renewals_fail_when_the_leader_steps_down() {
        book.promote(EXTENSION, 1);
        book.grant(1, 10);
        clock.advanceSeconds(10);
        CompletableFuture<Long> renewal = renew(1);
        book.demote();
        rejected(renewal);
    }

    @Test
    void the_failpoint_is_hit_before_a_checkpoint_is_cleared() {
        Failpoint point = Failpoint.find("beforeCheckpointInLeaseRenew").orElseThrow();
        book.grant(1, 1000);
        book.checkpoint(1, 400);
        book.promote(EXTENSION, 7);
        AtomicInteger hits = new AtomicInteger();
        point.enable(() -> hits.incrementAndGet());
        try {
            assertThat(renew(1)).isNotDone();
            assertThat(hits).hasValue(1);
        } finally {
            point.disable();
        }
    }

    @Test
    void concurrent_renewals_clear_a_checkpoint_with_one_entry() {
        book.grant(1, 1000);
        book.checkpoint(1, 400);
        book.promote(EXTENSION, 7);
        CompletableFuture<Long> first = renew(1);
        CompletableFuture<Long> second = renew(1);
        assertThat(first).isNotDone();
        assertThat(log.onTheirWay()).hasSize(1);
        assertThat(log.onTheirWay().get(0).checkpoints()).isEqualTo(List.of(new RemainingTtl(1, 0)));
        assertThat(log.onTheirWay().get(0).term()).isEqualTo(7);
        assertThat(book.timeToLive(1)).contains(new TimeToLive(1000, 401));
        log.applyFirst();
        assertThat(first).isCompletedWithValue(1000L);
        assertThat(second).isCompletedWithValue(1000L);
        assertThat(book.timeToLive(1)).contains(new TimeToLive(1000, 1000));
        assertThat(book.find(1)).contains(new StoredLease(1, 1000, 0));
        assertThat(renew(1)).isCompletedWithValue(1000L);
        assertThat(log.onTheirWay()).isEmpty();
    }

    @Test
    void a_lease_revoked_while_its_checkpoint_is_cleared_is_not_renewed() {
        book.grant(1, 1000);
        book.checkpoint(1, 400);
        book.promote(EXTENSION, 1);
        CompletableFuture<Long> renewal = renew(1);
        book.revoke(1);
        log.applyFirst();
        assertThat(renewal).isCompletedWithValue(0L);
    }

    @Test
    void a_renewal_fails_if_its_checkpoint_cannot_be_cleared() {
        book.grant(1, 1000);
        book.checkpoint(1, 400);
        book.promote(EXTENSION, 1);
        CompletableFuture<Long> renewal = renew(1);
        log.failAll();
        assertThat(renewal).isCompletedExceptionally();
        CompletableFuture<Long> again = renew(1);
        log.applyAll();
        assertThat(again).isCompletedWithValue(1000L);
    }

    @Test
    void a_renewal_fails_if_the_checkpoint_is_still_there_after_several_attempts() {
        book.grant(1, 1000);
        book.checkpoint(1, 400);
        book.promote(EXTENSION, 1);
        CompletableFuture<Long> renewal = renew(1);
        for (int attempt = 0; attempt < 3; attempt++) {
            log.ignoreAll();
        }
        rejected(renewal);
        assertThat(log.onTheirWay()).isEmpty();
    }

    @Test
    void a_checkpoint_cleared_after_a_leader_change_restores_the_full_ttl() {
        book.grant(1, 1000);
        book.checkpoint(1, 400);
        book.promote(EXTENSION, 1);
        clock.advanceSeconds(100);
        book.checkpoint(1, 0);
        assertThat(book.timeToLive(1)).contains(new TimeToLive(1000, 1000));
    }

    private CompletableFuture<Long> renew(long id) {
        return renewals.renew(id).toCompletableFuture();
    }

    private static void rejected(CompletableFuture<Long> renewal) {
        assertThat(renewal.handle((ttl, failure) -> failure).join())
                .extracting(failure -> failure instanceof CompletionException ? failure.getCause() : failure)
                .isInstanceOfSatisfying(
                        RequestRejectedException.class,
                        rejectedException ->
                                assertThat(rejectedException.error()).isEqualTo(EtcdError.NOT_PRIMARY_LESSOR));
    }
}
