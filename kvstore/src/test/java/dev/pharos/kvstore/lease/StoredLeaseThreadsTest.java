package dev.pharos.kvstore.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions.Checkpoints;
import dev.pharos.kvstore.lease.LeaseStore.RemainingTtl;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the threads of a member concurrently: one applies entries, one revokes leases, several renew them. */
@Timeout(60)
class StoredLeaseThreadsTest {
    private static final int LEASES = 20_000;
    private static final int RENEWERS = 3;

    private final ExecutorService applying = Executors.newSingleThreadExecutor();
    private final ExecutorService reaping = Executors.newSingleThreadExecutor();
    private final ExecutorService renewing = Executors.newFixedThreadPool(RENEWERS);
    private final AtomicLong clock = new AtomicLong(5);
    private final CountDownLatch revoked = new CountDownLatch(LEASES);
    private final LeaseStore book = new LeaseStore(LeaseOptions.of(2, Checkpoints.ON), clock::get, Runnable::run);
    private final Log log = new Log();
    private final LeaseRenewals renewals = new LeaseRenewals(book, log);

    /** One renewal for each lease, made while its revocation is being proposed. */
    private final Queue<CompletableFuture<Long>> lateAnswers = new ConcurrentLinkedQueue<>();

    @AfterEach
    void stop() {
        applying.shutdownNow();
        reaping.shutdownNow();
        renewing.shutdownNow();
    }

    @Test
    void every_lease_is_revoked_once_and_every_renewal_completes() throws Exception {
        LeaseReaper reaper = new LeaseReaper(book, log, LeaseReaper.Limits.defaults(), reaping, clock::get);
        book.promote(Duration.ofSeconds(1), 1);
        CountDownLatch firstGrants = new CountDownLatch(1_000);
        for (long id = 1; id <= LEASES; id++) {
            long lease = id;
            applying.execute(() -> {
                book.grant(lease, 2 + lease % 900);
                book.attach(Bytes.fromUtf8("k" + lease), lease);
                firstGrants.countDown();
            });
        }
        // Half of these leases outlive the renewers, so some renewals succeed however the threads are scheduled.
        firstGrants.await();
        List<Future<List<CompletableFuture<Long>>>> renewers = new ArrayList<>();
        for (int i = 0; i < RENEWERS; i++) {
            Random random = new Random(i);
            renewers.add(renewing.submit(() -> renewMany(random)));
        }
        for (int second = 0; second < 400; second++) {
            clock.addAndGet(TimeUnit.SECONDS.toNanos(1));
            reaping.submit(reaper::check).get();
        }
        List<CompletableFuture<Long>> answers = new ArrayList<>();
        for (Future<List<CompletableFuture<Long>>> renewer : renewers) {
            answers.addAll(renewer.get());
        }
        while (revoked.getCount() > 0) {
            clock.addAndGet(TimeUnit.SECONDS.toNanos(500));
            reaping.submit(reaper::check).get();
        }
        CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new)).get();
        assertThat(answers).extracting(CompletableFuture::join).anyMatch(ttl -> ttl > 0);
        assertThat(lateAnswers)
                .hasSize(LEASES)
                .extracting(CompletableFuture::join)
                .containsOnly(0L);
        assertThat(book.size()).isZero();
        assertThat(book.leaseOf(Bytes.fromUtf8("k1"))).isZero();
    }

    private List<CompletableFuture<Long>> renewMany(Random random) {
        List<CompletableFuture<Long>> answers = new ArrayList<>();
        for (int i = 0; i < 50_000; i++) {
            answers.add(renewals.renew(1L + random.nextInt(LEASES)).toCompletableFuture());
        }
        return answers;
    }

    private final class Log implements LeaseProposals {
        @Override
        public CompletionStage<?> revoke(long id, long term) {
            lateAnswers.add(renewals.renew(id).toCompletableFuture());
            return CompletableFuture.runAsync(
                    () -> {
                        assertThat(book.revoke(id)).containsExactly(Bytes.fromUtf8("k" + id));
                        book.completeRevokes();
                        revoked.countDown();
                    },
                    applying);
        }

        @Override
        public CompletionStage<?> checkpoint(List<RemainingTtl> checkpoints, long term) {
            return CompletableFuture.runAsync(
                    () -> checkpoints.forEach(one -> book.checkpoint(one.id(), one.seconds())), applying);
        }
    }
}
